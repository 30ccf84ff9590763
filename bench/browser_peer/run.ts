// Measures what the peer in a browser costs, and prints a table. docs/internals/benchmarks.md has the method.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { Syncer } from "@syncline/client";
import { WebSocket } from "ws";
import type * as PeerPage from "../../tests/e2e/support/peer_page.mjs";
import { withFolder } from "../lib/hub_process.js";
import { median } from "../lib/median.mjs";
import { parseOptions, SYNCLINE } from "../lib/options.js";
import { Peer } from "../lib/peer.js";
import { targetTable } from "../lib/table.js";

const COMMANDS = "peer://local/commands";
const RECORDS = 10_000;
const [OBJECTS, FILE_BYTES] = [100, 1e6];

const given = parseOptions({ rounds: 5, jobs: "join,start", syncline: SYNCLINE });
execFileSync("make", ["browser-peer"], { stdio: ["ignore", 2, 2] });
// It needs the built package, and must not be bundled, because it finds files by its own path.
const { PeerBrowser, servePeerPage } = (await import(pathToFileURL("tests/e2e/support/peer_page.mjs").href)) as typeof PeerPage;
const report = targetTable();

/** The global of a `PeerBrowser`'s tab. */
declare const syncer: Syncer;

const ratioOf = (one: number, other: number, unit: string): string => `${(one / other).toFixed(2)}×: ${one.toFixed(0)} ${unit} against ${other.toFixed(0)} ${unit}`;

/** Returns the milliseconds from a ticket to the content, and its number of records. It also runs in the page. */
async function timeJoin(ticket: string, client = syncer): Promise<[number, number]> {
  const start = performance.now();
  const object = await client.subscribe<{ records: object[] }>(String(await client.execute("peer://local/commands", "join", { ticket })));
  const { length } = object.value.records;
  return [performance.now() - start, length];
}

async function measureJoin(origin: string, folder: string): Promise<void> {
  const relay = await Peer.start(given.syncline, join(folder, "relay"), ["--relay"]);
  const peers = [await Peer.start(given.syncline, join(folder, "owner"), ["--connect", relay.status().address]), await Peer.start(given.syncline, join(folder, "native"))];
  const [owner, native] = peers.map(({ endpoint }) => new Syncer({ url: `ws://${endpoint}`, WebSocket }));
  const browser = new PeerBrowser(origin, join(folder, "joiner"));
  const page = await browser.tab();
  const sides = [(ticket: string) => page.evaluate(timeJoin, ticket), (ticket: string) => timeJoin(ticket, native)];
  const times: number[][] = [[], []];
  let bytes = 0;
  for (let round = 0; round <= given.rounds; round++) {
    for (const [side, run] of sides.entries()) {
      const data = { records: Array.from({ length: RECORDS }, (_, at) => ({ id: crypto.randomUUID(), title: `Record ${at} of round ${round}`, note: crypto.randomUUID(), done: false })) };
      bytes = JSON.stringify(data).length;
      const { url } = (await owner.execute(COMMANDS, "found", { path: "records", data })) as { url: string };
      await owner.execute(COMMANDS, "wait", { url });
      const [time, records] = await run(String(await owner.execute(COMMANDS, "ticket", { url })));
      assert.equal(records, RECORDS);
      if (round > 0) times[side].push(time);
    }
  }
  await Promise.all([browser.close(), owner.close(), native.close()]);
  await Promise.all([relay, ...peers].map((peer) => peer.stop()));
  const [inPage, natively] = times.map(median);
  report(`joining an object of ${(bytes / 1e6).toFixed(1)} MB, against a native peer`, ratioOf(inPage, natively, "ms"), "at most 3×", inPage <= 3 * natively);
}

/** The anonymous memory of all processes below this one, in MB. */
function megabytesBelow(pid = process.pid): number {
  const children = readdirSync(`/proc/${pid}/task`).flatMap((task) => readFileSync(`/proc/${pid}/task/${task}/children`, "utf8").match(/\d+/g) ?? []);
  const own = (child: string): number => Number(/RssAnon:\s*(\d+)/.exec(readFileSync(`/proc/${child}/status`, "utf8"))?.[1] ?? 0) * 1.024e-3;
  return children.reduce((sum, child) => sum + own(child) + megabytesBelow(Number(child)), 0);
}

/** Returns the milliseconds until a new browser's peer lists its objects, and the memory that this adds. */
async function timeStart(browser: PeerPage.PeerBrowser, objects: number): Promise<[number, number]> {
  const page = await browser.emptyTab();
  await page.evaluate(`import("/client.js").then(() => {})`);
  const before = megabytesBelow();
  const [time, listed] = (await page.evaluate(`(async () => {
    const start = performance.now();
    const { url, WebSocket } = await (await import("/index.js")).openPeer();
    const { objects } = await new syncline.Syncer({ url, WebSocket }).execute("${COMMANDS}", "status");
    return [performance.now() - start, objects.length];
  })()`)) as [number, number];
  assert.equal(listed, objects);
  const added = megabytesBelow() - before;
  await browser.close();
  return [time, added];
}

async function measureStart(origin: string, folder: string): Promise<void> {
  const [full, empty] = ["full", "empty"].map((name) => new PeerBrowser(origin, join(folder, name)));
  await (await full.tab()).evaluate(async ([objects, fileBytes]: number[]) => {
    for (let at = 0; at < objects; at++) {
      const album = await syncer.create<Record<string, unknown>>(`peer://self/album-${at}`, { title: `Album ${at}` });
      album.value.photo = await album.upload(new Blob([new Uint8Array(fileBytes)]));
      for (let edit = 0; edit < 10; edit++) {
        album.value[`note${edit}`] = crypto.randomUUID();
        await album.flush();
      }
    }
  }, [OBJECTS, FILE_BYTES]);
  await full.close();
  const rounds: number[][] = [];
  for (let round = 0; round <= given.rounds; round++) rounds.push([...(await timeStart(full, OBJECTS)), ...(await timeStart(empty, 0))]);
  const [time, memory, emptyTime, emptyMemory] = [0, 1, 2, 3].map((at) => median(rounds.slice(1).map((round) => round[at])));
  const what = `a start with ${OBJECTS} objects and ${(OBJECTS * FILE_BYTES) / 1e6} MB of files, against an empty one`;
  report(`time of ${what}`, ratioOf(time, emptyTime, "ms"), "at most 2×", time <= 2 * emptyTime);
  report(`memory of ${what}`, ratioOf(memory, emptyMemory, "MB"), "at most 2×", memory <= 2 * emptyMemory);
}

const site = await servePeerPage();
if (given.jobs.includes("join")) await withFolder((folder) => measureJoin(site.origin, folder));
if (given.jobs.includes("start")) await withFolder((folder) => measureStart(site.origin, folder));
site.close();
