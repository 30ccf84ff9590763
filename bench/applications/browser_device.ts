// Runs the steps of workspace_page.ts in Chromium, and measures them.
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { build } from "esbuild";
import type { Browser, CDPSession, Page } from "playwright-core";
import { launchChromium } from "../../tests/e2e/support/browser.mjs";
import type { Hub } from "../lib/hub.js";
import type { steps } from "./workspace_page.js";

type Steps = typeof steps;

/** A browser profile with one tab. */
export class Device {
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
    await device.start(true);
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
    await this.reload();
    await this.start(isOnline);
  }

  async reload(): Promise<void> {
    await this.page.reload();
    this.traffic = 0;
  }

  start(isOnline: boolean): Promise<void> {
    return this.run("start", this.hub, isOnline);
  }

  /** The bytes of the JavaScript heap and of its buffers. */
  async memory(): Promise<number> {
    await this.page.requestGC();
    const { usedSize, backingStorageSize } = await this.session.send("Runtime.getHeapUsage");
    return usedSize + backingStorageSize;
  }
}

/** Resolves to the milliseconds that `work` takes, and to the CPU time of all of the browser's processes. */
export async function costOf(session: CDPSession, work: () => Promise<unknown>): Promise<{ time: number; cpu: number }> {
  const cpu = async (): Promise<number> => (await session.send("SystemInfo.getProcessInfo")).processInfo.reduce((sum, { cpuTime }) => sum + 1000 * cpuTime, 0);
  const [before, start] = [await cpu(), performance.now()];
  await work();
  return { time: performance.now() - start, cpu: (await cpu()) - before };
}

/** `body` gets a browser, and the origin that serves the page. */
export async function withBrowser(body: (browser: Browser, origin: string) => Promise<unknown>): Promise<void> {
  const { outputFiles } = await build({ entryPoints: ["bench/applications/workspace_page.ts"], bundle: true, minify: true, write: false });
  const server = createServer(({ url }, response) => {
    response.setHeader("content-type", url === "/" ? "text/html" : "text/javascript");
    response.end(url === "/" ? '<!doctype html><script src="/page.js"></script>' : outputFiles[0].text);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const browser: Browser = await launchChromium();
  try {
    await body(browser, `http://127.0.0.1:${(server.address() as AddressInfo).port}/`);
  } finally {
    await browser.close();
    server.close();
  }
}

/** Creates Ann's issues, of about 450 bytes each. */
export async function createIssues(hub: Hub, count: number): Promise<void> {
  let next = 0;
  const fill = async (): Promise<void> => {
    for (let number; (number = next++) < count; )
      await hub.rest("ann", "POST", "", { url: `issues/${number}`, data: { title: `The roof of hall ${number} leaks`, status: "open", hall: number, text: "Water drips. ".repeat(30) } });
  };
  await Promise.all(Array.from({ length: 50 }, fill));
}
