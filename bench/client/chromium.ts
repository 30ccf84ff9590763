// Runs the benchmark in a page. The costs come from Chromium's trace, since a page cannot read its CPU time.
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { launchChromium } from "../../tests/e2e/browser.mjs";
import type { Cost, Host, Options } from "./host.js";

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
    start: () => startTrace().then(host.nextTurn).then(() => console.timeStamp("start")),
    stop: () => host.nextTurn().then(stopTrace),
  };
</script>`;

function costIn(events: TraceEvent[]): Cost {
  const page = events.find(({ name }) => name === "TimeStamp");
  if (!page) throw new Error("the trace lacks the start of the work");
  const tasks = events.filter(({ name, tid }) => name === "RunTask" && tid === page.tid).map(({ tdur = 0 }) => tdur / 1000);
  return { time: tasks.reduce((sum, time) => sum + time), longestTask: tasks.reduce((a, b) => Math.max(a, b)) };
}

export async function runInChromium(code: string, options: Options, print: Host["print"]): Promise<void> {
  const server = createServer(({ url }, response) => {
    response.setHeader("content-type", url === "/main.js" ? "text/javascript" : "text/html");
    response.end(url === "/main.js" ? code : PAGE);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const browser = await launchChromium();
  try {
    const page = await browser.newPage();
    await page.exposeFunction("printLine", print);
    await page.exposeFunction("collectGarbage", () => page.requestGC());
    await page.exposeFunction("startTrace", () => browser.startTracing(page, { categories: ["devtools.timeline", "disabled-by-default-devtools.timeline"] }));
    await page.exposeFunction("stopTrace", async () => costIn(JSON.parse((await browser.stopTracing()).toString()).traceEvents));
    await page.goto(`http://127.0.0.1:${(server.address() as AddressInfo).port}/`);
    await page.evaluate(`import("/main.js").then(({ main }) => main(${JSON.stringify(options)}))`);
  } finally {
    await browser.close();
    server.close();
  }
}
