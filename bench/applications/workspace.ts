// What a workspace that works offline costs Chromium.
import assert from "node:assert/strict";
import type { Browser } from "playwright-core";
import { Hub } from "../lib/hub.js";
import { median } from "../lib/median.mjs";
import type { Report } from "../lib/table.js";
import { costOf, createIssues, Device, withBrowser } from "./browser_device.js";

const ISSUES = 3000;
const ENTRIES = 1000;
const PHOTOS = 40;
const PHOTO_BYTES = 3_000_000;

async function measureRound(browser: Browser, origin: string, hub: Hub, round: number): Promise<Record<string, number>> {
  const session = await browser.newBrowserCDPSession();
  const use = <T>(body: (device: Device) => Promise<T>): Promise<T> => Device.use(browser, origin, hub.url, body);
  const all = (count: number): void => assert.equal(count, ISSUES);
  const keepAnd = (end: "signOut" | "wipe"): Promise<number[]> =>
    use(async (device) => {
      const { cpu } = await costOf(session, () => device.run("keep").then(all));
      return [cpu, await device.memory(), (await costOf(session, () => device.run(end))).time];
    });
  const [keeping, keptMemory, signOut] = await keepAnd("signOut");
  const [, , wipe] = await keepAnd("wipe");
  const subscribing = await use(async (device) => (await costOf(session, () => device.run("subscribeToEach", ISSUES).then(all))).cpu);
  const listMemory = await use((device) => device.run("list", ISSUES).then(() => device.memory()));
  const [opening, reopening] = await use(async (device) => {
    device.countTraffic();
    const open = (): Promise<number> => device.restart(true).then(() => device.run("list", ENTRIES)).then(() => device.traffic);
    const first = await open();
    await device.restart(false);
    for (const number of [10, 11, 12]) await hub.rest("ann", "PUT", `/${encodeURIComponent(`issues/${number}`)}/data/title`, `Round ${round}`);
    return [first, await open()];
  });
  const startWith = (photos: number): Promise<number> =>
    use(async (device) => {
      await device.run("open");
      await device.restart(false);
      await device.run("attach", photos, PHOTO_BYTES);
      await device.restart(false);
      assert.equal(await device.run("open"), Math.min(photos, 1));
      return device.memory();
    });
  return { keeping, subscribing, keptMemory, listMemory, signOut, wipe, reopening, opening, withPhotos: await startWith(PHOTOS), without: await startWith(0) };
}

export async function measureWorkspace(syncline: string, rounds: number, report: Report): Promise<void> {
  const results: Record<string, number>[] = [];
  await withBrowser((browser, origin) =>
    Hub.run([syncline], async (hub) => {
      await createIssues(hub, ISSUES);
      for (let round = 0; round <= rounds; round++) results.push(await measureRound(browser, origin, hub, round));
    }),
  );
  const compare = (job: string, ours: string, base: string, unit: string, scale: number, target: number): void => {
    // The first round warms up.
    const [mine, other] = [ours, base].map((name) => median(results.slice(1).map((result) => result[name])));
    report(job, `${(mine / other).toFixed(2)}× the ${(other / scale).toFixed(1)} ${unit}`, `at most ${target}×`, mine <= target * other);
  };
  compare("keeping 3,000 objects", "keeping", "subscribing", "s of CPU for subscribing to each", 1000, 0.5);
  compare("the memory afterwards", "keptMemory", "listMemory", "MB of the list alone", 1e6, 2);
  compare("signing out afterwards", "signOut", "wipe", "s of `wipe`", 1000, 3);
  compare("reopening 1,000 entries after three changes", "reopening", "opening", "kB of the first time", 1000, 0.1);
  compare("the memory at a start with 40 unsent photos", "withPhotos", "without", "MB without", 1e6, 1.2);
}
