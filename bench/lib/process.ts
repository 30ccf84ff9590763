// Builds and runs the programs that a job measures.
import { execFile, execFileSync, spawn } from "node:child_process";
import type { ChildProcessWithoutNullStreams } from "node:child_process";
import { once } from "node:events";
import { promisify } from "node:util";

type Command = (string | number)[];

/** Builds the CMake project bench/JOB against the library in `build`, and returns `out`. */
export function buildCpp(job: string, build = "build/release", out = `build/bench/${job}`): string {
  execFileSync("bench/lib/build_cpp.sh", [job, build, out], { stdio: "inherit" });
  return out;
}

/** Runs a command to its end, and returns what it prints. It throws if the command fails. */
export async function outputOf(command: Command, timeoutMs?: number): Promise<string> {
  const [program, ...rest] = command.map(String);
  const { stdout, stderr } = await promisify(execFile)(program, rest, { timeout: timeoutMs, maxBuffer: Infinity });
  process.stderr.write(stderr);
  return stdout;
}

/** Like `outputOf`, for a command that prints JSON. */
export async function jsonOf<T = Record<string, number>>(
  command: Command,
  timeoutMs?: number,
): Promise<T> {
  return JSON.parse(await outputOf(command, timeoutMs)) as T;
}

/** A hub, peer or writer that runs beside the job. */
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

  get pid(): number {
    return this.child.pid!;
  }

  /** Gives a writer an amount of work, and returns the numbers that it prints. */
  async ask(amount: number): Promise<number[]> {
    this.child.stdin.write(`${amount}\n`);
    return (await this.next("stdout")).trim().split(" ").map(Number);
  }

  /** Waits until a hub or peer listens, and returns its HOST:PORT. */
  async address(): Promise<string> {
    for (;;) {
      const found = /listening on (\S+:\d+)/.exec(this.log);
      if (found) return found[1];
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

  /** Returns the result of `work`. It throws with the log if the process ends first. */
  whileRunning<T>(work: Promise<T>): Promise<T> {
    const ended = this.closed.then(() => {
      throw new Error(`${this.child.spawnargs.join(" ")} ended:\n${this.log}`);
    });
    return Promise.race([work, ended]);
  }

  private async next(stream: "stdout" | "stderr"): Promise<string> {
    return String((await this.whileRunning(once(this.child[stream], "data")))[0]);
  }
}
