// Bundles the benchmark with a client, and runs it in Node or Chromium against a new hub.
import "fake-indexeddb/auto";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import { fileStorage } from "@syncline/client/file-storage";
import { build } from "esbuild";
import { WebSocket } from "ws";
import { withHub } from "../lib/hub_process.js";
import { parseOptions, SYNCLINE } from "../lib/options.js";
import { runInChromium } from "./chromium.js";
import type { Host, Options } from "./host.js";

const given = parseOptions({
  jobs: undefined as string | undefined,
  cells: undefined as string | undefined,
  rounds: 5,
  records: 20_000,
  browser: false,
  client: "clients/js",
  syncline: SYNCLINE,
});
const { rounds, records } = given;
if (records % 1000 !== 0) throw new Error(`invalid --records "${given.records}": expected a multiple of 1000`);

/** The frameworks are their production builds for browsers. React has the version of the client's tests. */
async function bundle(): Promise<string> {
  const ofTests = createRequire(resolve("clients/js/package.json")).resolve;
  const { outputFiles } = await build({
    entryPoints: ["bench/client/main.ts"],
    bundle: true,
    write: false,
    format: "esm",
    platform: "browser",
    conditions: ["production"],
    define: { "process.env.NODE_ENV": '"production"' },
    alias: { "@syncline/client": resolve(given.client, "dist"), react: ofTests("react"), "react-test-renderer": ofTests("react-test-renderer") },
    nodePaths: [resolve("node_modules")],
  });
  return outputFiles[0].text;
}

/** The CPU time of this thread in milliseconds. V8's other threads compile at random moments, and block no page. */
function threadTime(): number {
  process.cpuUsage(); // makes Linux account for the running time slice
  return Number.parseInt(readFileSync("/proc/thread-self/schedstat", "utf8")) / 1e6;
}

async function runInNode(code: string, options: Options): Promise<void> {
  let start = 0;
  const folder = mkdtempSync(join(tmpdir(), "syncline-bench-"));
  process.on("exit", () => rmSync(folder, { recursive: true }));
  const host: Host = {
    print: console.log,
    nextTurn,
    fileStorage: (name) => fileStorage(join(folder, name)),
    collectGarbage: async () => gc!(),
    start: async () => void (start = threadTime()),
    stop: async () => ({ time: threadTime() - start }),
  };
  Object.assign(globalThis, { host, WebSocket });
  const file = new URL("main.js", import.meta.url);
  writeFileSync(file, code);
  await ((await import(file.href)) as typeof import("./main.js")).main(options);
}

const code = await bundle();
const selection = given.jobs === undefined && given.cells === undefined ? { jobs: "", cells: given.browser ? undefined : "" } : { jobs: given.jobs, cells: given.cells };
await withHub([given.syncline], ({ url }) => (given.browser ? runInChromium : runInNode)(code, { ...selection, hub: url, rounds, records, isBrowser: given.browser }));
// y-websocket leaves its BroadcastChannels open.
process.exit();
