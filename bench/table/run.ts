// Tables in React and Chromium. docs/reference/performance.md has the method.
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { resolve } from "node:path";
import { buildSync } from "esbuild";
import type { Page } from "playwright-core";
import { launchChromium } from "../../tests/e2e/support/browser.mjs";
import { withHub } from "../lib/hub_process.js";
import { median } from "../lib/median.mjs";
import { parseOptions, SYNCLINE } from "../lib/options.js";
import { targetTable } from "../lib/table.js";
import type { jobs } from "./page.js";

const { rounds, client, syncline } = parseOptions({ rounds: 9, client: "clients/js", syncline: SYNCLINE });
const KEYS = [..."timber", ...Array<string>(6).fill("Backspace")];

/** Measures one round, in milliseconds. */
type Job = () => Promise<number>;

function bundle(file: string, hub: string): string {
  return buildSync({
    entryPoints: [file],
    bundle: true,
    write: false,
    format: "esm",
    define: { "process.env.NODE_ENV": '"production"', "import.meta.env.VITE_HUB": JSON.stringify(hub) },
    alias: { "@syncline/client": resolve(client, "dist"), react: resolve("node_modules/react") },
    nodePaths: [resolve("node_modules")],
  }).outputFiles[0].text;
}

const painted = (page: Page) => page.evaluate("new Promise((done) => requestAnimationFrame(() => setTimeout(done)))");

/** The CPU time of the page's thread, until the result of `work` is painted. */
async function costOf(page: Page, work: () => Promise<unknown>): Promise<number> {
  const session = await page.context().newCDPSession(page);
  await session.send("Performance.enable");
  const threadTime = async (): Promise<number> => {
    await painted(page);
    const { metrics } = await session.send("Performance.getMetrics");
    return 1000 * metrics.find(({ name }) => name === "ThreadTime")!.value;
  };
  await page.requestGC();
  const start = await threadTime();
  await work();
  const cost = (await threadTime()) - start;
  await session.detach();
  return cost;
}

const inPage = (page: Page, name: keyof typeof jobs): Job => async () => {
  await page.evaluate(`import("/jobs.js").then(async ({ jobs }) => void (window.work = await jobs.${name}()))`);
  return costOf(page, () => page.evaluate("work()"));
};

/** Types in the column by which the example is sorted. */
async function typing(page: Page): Promise<Job> {
  await page.addScriptTag({ url: "/example.js", type: "module" });
  await page.getByRole("button", { name: "name" }).click({ timeout: 120_000 });
  await page.getByLabel("name").first().click();
  const type = async (): Promise<void> => {
    for (const key of KEYS) await page.keyboard.press(key).then(() => painted(page));
  };
  return async () => (await costOf(page, type)) / KEYS.length;
}

const report = targetTable();

async function compare(name: string, target: number, ...pair: [Job, Job]): Promise<void> {
  const costs: number[][] = [[], []];
  for (let round = 0; round <= rounds; round++) for (const [at, job] of pair.entries()) costs[at].push(await job());
  const [cost, base] = costs.map((all) => median(all.slice(1)));
  report(name, `${cost.toFixed(1)} ms / ${base.toFixed(1)} ms = ${(cost / base).toFixed(2)}`, `${target}`, cost <= target * base);
}

await withHub([syncline], async ({ url: hub }) => {
  const scripts: Record<string, string> = {
    "/jobs.js": bundle("bench/table/page.ts", hub),
    "/example.js": bundle("examples/table/src/main.tsx", hub),
  };
  const html = `<!doctype html><style>${bundle("examples/table/src/style.css", hub)}</style><main id="root"></main>`;
  const server = createServer(({ url = "" }, response) =>
    response.setHeader("content-type", url in scripts ? "text/javascript" : "text/html").end(scripts[url] ?? html),
  );
  await once(server.listen(0, "127.0.0.1"), "listening");
  const browser = await launchChromium();
  const open = async (query = ""): Promise<Page> => {
    const page = await browser.newPage();
    await page.goto(`http://127.0.0.1:${(server.address() as AddressInfo).port}/${query}`);
    return page;
  };
  try {
    const page = await open();
    await compare("mount 1,500 bound inputs / unbound ones", 2, inPage(page, "bound"), inPage(page, "unbound"));
    await compare("sort 2,000 rows of a snapshot / of the view", 1.5, inPage(page, "snapshot"), inPage(page, "view"));
    await compare("a keystroke among 20,000 rows / 2,000", 2, await typing(await open("?rows=20000")), await typing(await open()));
  } finally {
    await browser.close();
    server.close();
  }
});
