// What a workspace that works offline costs Chromium.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { build } from "esbuild";
import type { Browser, CDPSession, Page } from "playwright-core";
import { launchChromium } from "../../tests/e2e/support/browser.mjs";
import { Hub } from "../lib/hub.js";
import { median } from "../lib/median.mjs";
import type { Report } from "../lib/table.js";
import type { steps } from "./workspace_page.js";

const ISSUES = 3000;
const ENTRIES = 1000;
const PHOTOS = 40;
const PHOTO_BYTES = 3_000_000;

type Steps = typeof steps;

/** A browser profile with one tab. */
class Device {
  /** The bytes of the messages that it has sent and received. */
  traffic = 0;

  private constructor(
    private readonly page: Page,
    private readonly session: CDPSession,
    private readonly hub: string,
  ) {}

  static async use<T>(browser: Browser, origin: string, hub: string, body: (device: Device) => Promise<T>): Promise<T> {
    const context = await browser.newContext();
    const page = await context.newPage();
    const device = new Device(page, await context.newCDPSession(page), hub);
    await page.goto(origin);
    await device.run("start", hub, true);
    return body(device).finally(() => context.close());
  }

  run<K extends keyof Steps>(step: K, ...given: Parameters<Steps[K]>): Promise<Awaited<ReturnType<Steps[K]>>> {
    return this.page.evaluate(`steps.${step}(...${JSON.stringify(given)})`);
  }

  countTraffic(): void {
    const count = ({ payload }: { payload: string | Buffer }): number => (this.traffic += payload.length);
    this.page.on("websocket", (socket) => socket.on("framesent", count).on("framereceived", count));
  }

  async restart(isOnline: boolean): Promise<void> {
    await this.run("close");
    await this.page.reload();
    this.traffic = 0;
    await this.run("start", this.hub, isOnline);
  }

  /** The bytes of the JavaScript heap and of its buffers. */
  async memory(): Promise<number> {
    await this.page.requestGC();
    const { usedSize, backingStorageSize } = await this.session.send("Runtime.getHeapUsage");
    return usedSize + backingStorageSize;
  }
}

/** Resolves to the milliseconds that `work` takes, and to the CPU time of all of the browser's processes. */
async function costOf(session: CDPSession, work: () => Promise<unknown>): Promise<{ time: number; cpu: number }> {
  const cpu = async (): Promise<number> => (await session.send("SystemInfo.getProcessInfo")).processInfo.reduce((sum, { cpuTime }) => sum + 1000 * cpuTime, 0);
  const [before, start] = [await cpu(), performance.now()];
  await work();
  return { time: performance.now() - start, cpu: (await cpu()) - before };
}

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
  const { outputFiles } = await build({ entryPoints: ["bench/applications/workspace_page.ts"], bundle: true, minify: true, write: false });
  const server = createServer(({ url }, response) => {
    response.setHeader("content-type", url === "/" ? "text/html" : "text/javascript");
    response.end(url === "/" ? '<!doctype html><script src="/page.js"></script>' : outputFiles[0].text);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  const browser: Browser = await launchChromium();
  const results: Record<string, number>[] = [];
  try {
    await Hub.run([syncline], async (hub) => {
      let next = 0;
      const fill = async (): Promise<void> => {
        for (let number; (number = next++) < ISSUES; )
          await hub.rest("ann", "POST", "", { url: `issues/${number}`, data: { title: `The roof of hall ${number} leaks`, status: "open", text: "Water drips. ".repeat(30) } });
      };
      await Promise.all(Array.from({ length: 50 }, fill));
      for (let round = 0; round <= rounds; round++) results.push(await measureRound(browser, origin, hub, round));
    });
  } finally {
    await browser.close();
    server.close();
  }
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
