// A large file between two peers: the CPU time beside a hub's, and the peers' memory.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { appendFileSync, readFileSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { withFolder, withHub } from "../lib/hub_process.js";
import { cpuMicrosecondsOf, kibibytesOf } from "../lib/measure.js";
import { median } from "../lib/median.mjs";
import type { Report } from "../lib/table.js";
import { withPair } from "./pair.js";

const [SMALL_MB, LARGE_MB] = [20, 200];
/** For the work that a hub or peer leaves until it is idle. */
const SETTLE_MS = 2500;

/** A hub or a peer. */
interface Server {
  pid: number;
  run(...words: string[]): string;
}

/** Runs `body` with the path of a file of random bytes. */
function withFile<T>(megabytes: number, body: (path: string) => Promise<T>): Promise<T> {
  return withFolder((folder) => {
    const path = join(folder, "file");
    for (let written = 0; written < megabytes; written += 10) appendFileSync(path, randomBytes(10e6), { flush: true });
    return body(path);
  });
}

/** The CPU time of the child processes that have ended. Linux counts it in hundredths of a second. */
function secondsOfCommands(): number {
  const [user, system] = readFileSync("/proc/self/stat", "utf8").split(") ")[1].split(" ").slice(13, 15).map(Number);
  return (user + system) / 100;
}

/** Uploads at `from` and downloads at `to`. Returns the CPU seconds of the two commands, and then of each server. */
async function transfer(path: string, url: string, from: Server, to: Server): Promise<number[]> {
  const servers = [...new Set([from, to])];
  const before = servers.map(({ pid }) => cpuMicrosecondsOf(pid));
  const start = secondsOfCommands();
  const reference = from.run("upload", url, path);
  const uploaded = secondsOfCommands();
  to.run("download", url, reference, "-o", `${path}.copy`);
  const commands = [uploaded - start, secondsOfCommands() - uploaded];
  assert.equal(statSync(`${path}.copy`).size, statSync(path).size);
  rmSync(`${path}.copy`);
  await sleep(SETTLE_MS);
  return [...commands, ...servers.map(({ pid }, at) => (cpuMicrosecondsOf(pid) - before[at]) / 1e6)];
}

const total = (seconds: number[]): number => seconds.reduce((sum, each) => sum + each);

/** Returns the median total of `rounds`, and a text with the median of each process. */
function summarize(rounds: number[][], names: string[]): [number, string] {
  const seconds = median(rounds.map(total));
  const parts = names.map((name, at) => `${name} ${median(rounds.map((round) => round[at])).toFixed(2)}`);
  return [seconds, `${seconds.toFixed(2)} s (${parts.join(", ")})`];
}

export async function measureTransfer(syncline: string, rounds: number, report: Report): Promise<void> {
  const [onPeers, onHub]: number[][][] = [[], []];
  await withFile(LARGE_MB, (path) => withPair(syncline, "create", ({ owner, writer, url }) => withHub([syncline], async ({ pid, url: address }) => {
    const run = (...words: string[]): string => execFileSync(syncline, [...words, "--hub", address], { encoding: "utf8" }).trim();
    const hub = { pid, run };
    run("create", "album");
    for (let round = 0; round <= rounds; round++) {
      onPeers.push(await transfer(path, url, writer, owner));
      onHub.push(await transfer(path, "album", hub, hub));
    }
  })));
  // The first round warms up.
  const [peerSeconds, peerText] = summarize(onPeers.slice(1), ["upload", "download", "sending peer", "receiving peer"]);
  const [hubSeconds, hubText] = summarize(onHub.slice(1), ["upload", "download", "hub"]);
  const ratio = peerSeconds / hubSeconds;
  report(`CPU time of ${LARGE_MB} MB between two peers, against a hub`, `${ratio.toFixed(2)}×: ${peerText} against ${hubText}`, "at most 2×", ratio <= 2);
}

export async function measureMemory(syncline: string, report: Report): Promise<void> {
  // A peak never falls, so each size has its own peers. The first transfer warms them up.
  const peaksFor = (megabytes: number): Promise<number[]> => withFile(megabytes, (path) => withPair(syncline, "create", async ({ owner, writer, url }) => {
    for (let round = 0; round < 2; round++) await transfer(path, url, writer, owner);
    return [writer, owner].map(({ pid }) => (kibibytesOf(pid, "VmHWM") * 1024) / 1e6);
  }));
  const [small, large] = [await peaksFor(SMALL_MB), await peaksFor(LARGE_MB)];
  for (const [at, name] of ["sending", "receiving"].entries()) {
    const result = `${(large[at] / small[at]).toFixed(2)}×: ${large[at].toFixed(1)} MB against ${small[at].toFixed(1)} MB`;
    report(`the ${name} peer's peak memory for ${LARGE_MB} MB, against ${SMALL_MB} MB`, result, "at most 1.5×", large[at] <= 1.5 * small[at]);
  }
}
