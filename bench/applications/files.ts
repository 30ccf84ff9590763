// A file of 1 GB: the hub's memory and CPU time, and other clients' latency.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { appendFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { DataObject } from "@syncline/client";
import { Hub, identityOf } from "../lib/hub.js";
import { withFolder } from "../lib/hub_process.js";
import { kibibytesOf } from "../lib/measure.js";
import { median } from "../lib/median.mjs";
import { outputOf } from "../lib/process.js";
import type { Report } from "../lib/table.js";

const BYTES = 1e9;
const EDIT_EVERY_MS = 5;
const QUIET_MS = 5000;
/** For the work that a hub leaves until it is idle. */
const SETTLE_MS = 2500;

const curl = (...words: string[]): Promise<string> => outputOf(["curl", "--silent", "--show-error", "--fail", ...words]);

async function download(address: string): Promise<void> {
  assert.equal(Number(await curl("--output", "/dev/null", "--write-out", "%{size_download}", address)), BYTES);
}

const peakMegabytes = (pid: number): number => kibibytesOf(pid, "VmHWM") / 1000;

/** Returns the 99th percentile of the milliseconds until an edit is acknowledged, while `work` runs. */
async function latencyDuring(notes: DataObject, work: Promise<unknown>): Promise<number> {
  let isOver = false;
  const over = work.finally(() => (isOver = true));
  const times: number[] = [];
  while (!isOver) {
    const start = performance.now();
    notes.value.turn = start;
    await notes.flush();
    times.push(performance.now() - start);
    await sleep(EDIT_EVERY_MS);
  }
  await over;
  return times.sort((a, b) => a - b)[Math.floor(times.length * 0.99)];
}

interface Album {
  hub: Hub;
  /** Another object of the hub. */
  notes: DataObject;
  /** Resolves to the address of the new file. */
  upload: () => Promise<string>;
}

async function withAlbum(syncline: string, body: (album: Album) => Promise<void>): Promise<void> {
  await withFolder(async (folder) => {
    const path = join(folder, "file");
    for (let written = 0; written < BYTES; written += BYTES / 100) appendFileSync(path, randomBytes(BYTES / 100), { flush: true });
    await Hub.run([syncline], async (hub) => {
      await hub.rest("owner", "POST", "", { url: "album" });
      const notes = await hub.connect("writer").create("notes");
      const address = (route: string): string => `${hub.url.replace("ws", "http")}/api/v1/objects/album/${route}?identity=${identityOf("owner")}`;
      const upload = async (): Promise<string> => {
        const { file } = JSON.parse(await curl("--request", "POST", "--upload-file", path, address("files"))) as { file: string };
        return address(`files/${file}`);
      };
      await latencyDuring(notes, sleep(1000));
      await body({ hub, notes, upload });
    });
  });
}

export const measureFiles = (syncline: string, rounds: number, report: Report): Promise<void> => withAlbum(syncline, async ({ hub, notes, upload }) => {
  const memoryBefore = peakMegabytes(hub.process.pid);
  const measured: number[][] = [];
  for (let round = 0; round <= rounds; round++) {
    const quiet = await latencyDuring(notes, sleep(QUIET_MS));
    const start = performance.now();
    const file = upload();
    const uploading = await latencyDuring(notes, file);
    const seconds = (performance.now() - start) / 1000;
    const downloading = await latencyDuring(notes, download(await file));
    if (round > 0) measured.push([quiet, uploading, downloading, seconds]);
  }
  const [quiet, uploading, downloading, seconds] = measured[0].map((_, i) => median(measured.map((round) => round[i])));
  const memory = peakMegabytes(hub.process.pid) - memoryBefore;
  report("memory for uploading and downloading 1 GB", `${memory.toFixed(0)} MB`, "at most 64 MB", memory <= 64);
  report(`others' 99th percentile during the upload (${seconds.toFixed(0)} s)`, `${(uploading / quiet).toFixed(2)}× their ${quiet.toFixed(1)} ms`, "at most 2×", uploading <= 2 * quiet);
  report("the same during the download", `${(downloading / quiet).toFixed(2)}×`, "at most 2×", downloading <= 2 * quiet);
});

/** Deletes a file, and resolves when the file system has 99 % of its space back. */
async function erase(hub: Hub, address: string): Promise<void> {
  const size = (): number => statSync(join(hub.process.directory, "syncline.db")).size;
  const goal = size() - 0.99 * BYTES;
  await curl("--request", "DELETE", address);
  while (size() > goal) await sleep(20);
}

export const measureDeletions = (syncline: string, rounds: number, report: Report): Promise<void> => withAlbum(syncline, async ({ hub, notes, upload }) => {
  let kept = await upload();
  /** Returns the median costs of an upload, of deleting the newest file, and of deleting an older one. */
  async function compare(costOf: (work: Promise<unknown>) => Promise<number>): Promise<number[]> {
    const costs: number[][] = [[], [], []];
    async function measure<T>(job: number, work: Promise<T>): Promise<T> {
      costs[job].push(await costOf(work));
      return work;
    }
    for (let round = 0; round < rounds; round++) {
      await measure(1, erase(hub, await measure(0, upload())));
      const next = await measure(0, upload());
      await measure(2, erase(hub, kept));
      kept = next;
    }
    return costs.map(median);
  }
  const seconds = await compare(async (work) => {
    const before = hub.cpuMicroseconds();
    await work;
    await sleep(SETTLE_MS);
    return (hub.cpuMicroseconds() - before) / 1e6;
  });
  const latency = await compare((work) => latencyDuring(notes, work));
  for (const [job, what] of [[1, "the newest 1 GB"], [2, "1 GB that lies before another"]] as const) {
    report(`CPU time of deleting ${what}`, `${(seconds[job] / seconds[0]).toFixed(2)}× the upload's ${seconds[0].toFixed(1)} s`, "at most 1×", seconds[job] <= seconds[0]);
    report("others' 99th percentile meanwhile", `${(latency[job] / latency[0]).toFixed(2)}× the upload's ${latency[0].toFixed(1)} ms`, "at most 2×", latency[job] <= 2 * latency[0]);
  }
});
