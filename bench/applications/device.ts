// What queries and edits over kept objects cost Chromium, offline.
import assert from "node:assert/strict";
import type { CDPSession } from "playwright-core";
import { Hub } from "../lib/hub.js";
import { median } from "../lib/median.mjs";
import type { Report } from "../lib/table.js";
import { costOf, createIssues, Device, withBrowser } from "./browser_device.js";

const CHANGED = 200;
/** Short jobs run this often, since the clock of CPU time is coarse. */
const REPEATS = 10;
const KEYSTROKES = 300;

async function measureRound(device: Device, session: CDPSession, count: number): Promise<Record<string, number>> {
  const cpuOf = async (work: () => Promise<unknown>, times = 1): Promise<number> => (await costOf(session, work)).cpu / times;
  const typing = async (limit: number): Promise<number> => {
    await device.restart(false);
    await device.run("prepareTyping", limit);
    return cpuOf(() => device.run("type", KEYSTROKES), KEYSTROKES);
  };
  await device.run("close");
  await device.reload();
  const start = await cpuOf(() => device.start(false).then(async () => assert.equal(await device.run("query", {}), count)));
  return {
    start,
    filter: await cpuOf(() => device.run("filter", REPEATS, count), REPEATS),
    firstSearch: await cpuOf(() => device.run("query", { search: "hall 7" })),
    search: await cpuOf(() => device.run("search", REPEATS), REPEATS),
    change: await cpuOf(() => device.run("change", CHANGED)),
    getAll: await cpuOf(() => device.run("getAllPlain")),
    getAndPut: await cpuOf(() => device.run("changePlain", CHANGED)),
    besideAll: await typing(Math.min(count, 10_000)),
    besideFew: await typing(20),
  };
}

export async function measureDevice(syncline: string, rounds: number, count: number, report: Report): Promise<void> {
  const results: Record<string, number>[] = [];
  await withBrowser((browser, origin) =>
    Hub.run([syncline], async (hub) => {
      await createIssues(hub, count);
      const session = await browser.newBrowserCDPSession();
      await Device.use(browser, origin, hub.url, async (device) => {
        const { cpu } = await costOf(session, async () => assert.equal(await device.run("keep"), count));
        report(`the first download of ${count} objects`, `${(cpu / 1000).toFixed(1)} s of CPU, then ${((await device.memory()) / 1e6).toFixed(0)} MB`, "none", true);
        await device.run("storePlain");
        for (let round = 0; round <= rounds; round++) results.push(await measureRound(device, session, count));
      });
    }),
  );
  const compare = (job: string, ours: string, base: string, floor: string, target: number): void => {
    // The first round warms up.
    const [mine, other] = [ours, base].map((name) => median(results.slice(1).map((result) => result[name])));
    report(job, `${(mine / other).toFixed(2)}× the ${other.toFixed(1)} ms of ${floor}`, `at most ${target}×`, mine <= target * other);
  };
  compare("a start and the first list", "start", "getAll", "`getAll`", 3);
  compare("a new filter", "filter", "getAll", "`getAll`", 0.2);
  compare("the first search", "firstSearch", "getAll", "`getAll`", 1.5);
  compare("a further search", "search", "getAll", "`getAll`", 0.2);
  compare(`\`change\` of ${CHANGED}`, "change", "getAndPut", "`get` and `put`", 5);
  compare("a keystroke beside all entries", "besideAll", "besideFew", "one beside 20", 1.5);
}
