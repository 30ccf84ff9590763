// The hubs and writers that the benchmark starts.
import { spawn } from "node:child_process";
import type { ChildProcessWithoutNullStreams } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** Put before a command, it logs the command's instructions. */
export const COUNTED = ["valgrind", "--tool=cachegrind", "--cache-sim=no", "--cachegrind-out-file=/dev/null"];

export const instructionsIn = (log: string): number => Number(/I\s+refs:\s+([\d,]+)/.exec(log)?.[1].replaceAll(",", ""));

export class Process {
  private log = "";
  private readonly child: ChildProcessWithoutNullStreams;
  private readonly closed: Promise<unknown>;

  constructor([program, ...rest]: string[]) {
    const child = (this.child = spawn(program, rest));
    const kill = (): boolean => child.kill();
    process.on("exit", kill);
    this.closed = once(child, "close").finally(() => process.off("exit", kill));
    child.stderr.on("data", (text: Buffer) => (this.log += text.toString()));
  }

  /** Gives a writer an amount of work, and returns the numbers that it prints. */
  async ask(amount: number): Promise<number[]> {
    this.child.stdin.write(`${amount}\n`);
    return (await this.next("stdout")).trim().split(" ").map(Number);
  }

  /** Waits until a hub listens, and returns its address. */
  async address(): Promise<string> {
    for (;;) {
      const found = /listening on (\S+:\d+)/.exec(this.log);
      if (found) return `ws://${found[1]}`;
      await this.next("stderr");
    }
  }

  /** Closes its input or sends it `signal`, and returns its log when it has ended. */
  async end(signal?: NodeJS.Signals): Promise<string> {
    if (signal) this.child.kill(signal);
    else this.child.stdin.end();
    await this.closed;
    return this.log;
  }

  private async next(stream: "stdout" | "stderr"): Promise<string> {
    const text = await Promise.race([once(this.child[stream], "data"), this.closed.then(() => null)]);
    if (!text) throw new Error(`${this.child.spawnargs.join(" ")} ended:\n${this.log}`);
    return String(text[0]);
  }
}

/** Runs `body` with a new hub. Returns its result and the hub's log. `command` ends with the path of `syncline`. */
export async function withHub<T>(command: string[], body: (address: string) => Promise<T>): Promise<[T, string]> {
  // On a disk, most of the run would be spent in fsync.
  const directory = mkdtempSync(join(existsSync("/dev/shm") ? "/dev/shm" : tmpdir(), "syncline-bench-"));
  const hub = new Process([...command, "hub", "--listen", "127.0.0.1:0", "--data", directory]);
  try {
    return [await body(await hub.address()), await hub.end("SIGTERM")];
  } finally {
    await hub.end("SIGTERM");
    rmSync(directory, { recursive: true });
  }
}
