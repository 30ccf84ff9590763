// Runs the benchmark in a page. The costs come from Chromium's metrics and trace, since a page cannot read its CPU time.
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { launchChromium } from "../../tests/e2e/support/browser.mjs";
import type { Cost, Options } from "./host.js";

interface TraceEvent {
  name: string;
  tid: number;
  /** The CPU time of the thread, in microseconds. */
  tdur?: number;
}

const PAGE = `<!doctype html><script>
  const { port1, port2 } = new MessageChannel(), waiting = [];
  port1.onmessage = () => waiting.shift()();
  globalThis.host = {
    nextTurn: () => new Promise((resolve) => port2.postMessage(waiting.push(resolve))),
    print: printLine,
    collectGarbage,
    start: () => startCost().then(host.nextTurn).then(() => console.timeStamp("start")),
    stop: () => host.nextTurn().then(stopCost),
    traceNext,
  };
</script>`;

function longestTaskIn(events: TraceEvent[]): number {
  const page = events.find(({ name }) => name === "TimeStamp");
  if (!page) throw new Error("the trace lacks the start of the work");
  const tasks = events.filter(({ name, tid }) => name === "RunTask" && tid === page.tid).map(({ tdur = 0 }) => tdur / 1000);
  return tasks.reduce((a, b) => Math.max(a, b));
}

export async function runInChromium(code: string, options: Options): Promise<void> {
  const server = createServer(({ url }, response) => {
    response.setHeader("content-type", url === "/main.js" ? "text/javascript" : "text/html");
    response.end(url === "/main.js" ? code : PAGE);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const browser = await launchChromium();
  try {
    const page = await browser.newPage();
    await page.exposeFunction("printLine", console.log);
    await page.exposeFunction("collectGarbage", () => page.requestGC());
    const session = await page.context().newCDPSession(page);
    await session.send("Performance.enable");
    const threadTime = async (): Promise<number> => 1000 * (await session.send("Performance.getMetrics")).metrics.find(({ name }) => name === "ThreadTime")!.value;
    let [start, traces] = [0, false];
    await page.exposeFunction("traceNext", () => (traces = true));
    await page.exposeFunction("startCost", async () => {
      if (traces) await browser.startTracing(page, { categories: ["-*", "devtools.timeline", "disabled-by-default-devtools.timeline"] });
      start = await threadTime();
    });
    await page.exposeFunction("stopCost", async (): Promise<Cost> => {
      const time = (await threadTime()) - start;
      if (!traces) return { time };
      traces = false;
      return { time, longestTask: longestTaskIn(JSON.parse((await browser.stopTracing()).toString()).traceEvents) };
    });
    await page.goto(`http://127.0.0.1:${(server.address() as AddressInfo).port}/`);
    await page.evaluate(`import("/main.js").then(({ main }) => main(${JSON.stringify(options)}))`);
  } finally {
    await browser.close();
    server.close();
  }
}
