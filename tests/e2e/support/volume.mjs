// A small volume in memory, for the tests of a full disk. It is mounted in a namespace of its own.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, statfsSync, statSync, truncateSync } from "node:fs";
import process from "node:process";
import { temporaryDirectory } from "./support.mjs";

export const MIB = 2 ** 20;

/** `options` of the result make startHub use the volume. This process sees it at `path`. */
export async function mountVolume(bytes) {
  const data = temporaryDirectory();
  const script = 'mount -t tmpfs -o "size=$1,mode=700" none "$0" && echo && exec cat';
  const holder = spawn("unshare", ["--user", "--map-root-user", "--mount", "sh", "-c", script, data, bytes], { stdio: ["pipe", "pipe", "inherit"] });
  await Promise.race([once(holder.stdout, "data"), once(holder, "exit")]);
  assert.equal(holder.exitCode, null, "cannot mount a volume: this test needs user namespaces");
  const path = `/proc/${holder.pid}/root${data}`;
  const { blocks, bsize } = statfsSync(path);
  assert.equal(blocks * bsize, bytes);
  const free = () => statfsSync(path).bavail * bsize;
  const filler = `${path}/filler`;
  appendFileSync(filler, "");
  return {
    path,
    free,
    options: { data, through: ["nsenter", `--target=${holder.pid}`, "--user", "--mount", "--preserve-credentials", `--wd=${process.cwd()}`] },
    /** Takes all space but `left` bytes, as another program might. */
    fill(left = 0) {
      try {
        appendFileSync(filler, Buffer.alloc(Math.max(free() - left, 0)));
      } catch (error) {
        if (error.code !== "ENOSPC") throw error;
      }
    },
    /** Gives back `count` bytes of that. */
    vacate: (count = bytes) => truncateSync(filler, Math.max(statSync(filler).size - count, 0)),
    close: () => void holder.stdin.end(),
  };
}
