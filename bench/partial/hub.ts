// A hub in another process, with its clients and their costs.
import { spawn } from "node:child_process";
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Syncer } from "@syncline/client";
import type { SyncerOptions } from "@syncline/client";
import { WebSocket } from "ws";

export const identityOf = (name: string): string => `hyperty://bench/${name}`;
export const median = (values: number[]): number => [...values].sort((a, b) => a - b)[values.length >> 1];

/** The CPU time of all threads of a process, with the kernel's share. */
export function cpuMicrosecondsOf(pid: number): number {
  const tasks = `/proc/${pid}/task`;
  return readdirSync(tasks).reduce((sum, task) => sum + Number.parseInt(readFileSync(`${tasks}/${task}/schedstat`, "utf8")) / 1000, 0);
}

export class Hub {
  /** The bytes of all messages that its clients have received, without compression. */
  received = 0;
  private log = "";
  url = "";
  private readonly clients: Syncer[] = [];
  readonly directory = mkdtempSync(join(tmpdir(), "syncline-bench-"));
  private readonly process: ChildProcess;

  private constructor([program, ...rest]: string[]) {
    const options = ["hub", "--listen", "127.0.0.1:0", "--data", this.directory];
    this.process = spawn(program, [...rest, ...options], { stdio: ["ignore", "ignore", "pipe"] });
    this.process.stderr!.on("data", (text: Buffer) => (this.log += text.toString()));
  }

  /** Runs `body` with a new hub, and returns the hub's log. `command` ends with the path of `syncline`. */
  static async run(command: string[], body: (hub: Hub) => Promise<void>): Promise<string> {
    const hub = new Hub(command);
    const closed = once(hub.process, "close");
    const ended = closed.then(() => Promise.reject(new Error(`the hub ended:\n${hub.log}`)));
    try {
      await Promise.race([ended, hub.listening().then(() => body(hub))]);
    } finally {
      await Promise.all(hub.clients.map((client) => client.close()));
      hub.process.kill();
      await closed;
      rmSync(hub.directory, { recursive: true });
    }
    return hub.log;
  }

  connect(name: string): Syncer {
    const count = (message: ArrayBuffer): number => (this.received += message.byteLength);
    class Counting extends WebSocket {
      constructor(url: string, protocol: string) {
        super(url, protocol, { perMessageDeflate: false });
        this.on("message", count);
      }
    }
    const client = new Syncer({ url: this.url, identity: identityOf(name), WebSocket: Counting as unknown as SyncerOptions["WebSocket"] });
    this.clients.push(client);
    return client;
  }

  async rest(name: string, method: string, path: string, body?: unknown): Promise<void> {
    const response = await fetch(`${this.url.replace("ws", "http")}/api/v1/objects${path}?identity=${identityOf(name)}`, { method, body: JSON.stringify(body) });
    const text = await response.text();
    if (!response.ok) throw new Error(`${method} ${path}: ${text}`);
  }

  get pid(): number {
    return this.process.pid!;
  }

  cpuMicroseconds(): number {
    return cpuMicrosecondsOf(this.pid);
  }

  /** Returns the median CPU time for each of `jobs`, which alternate. One further round warms up. */
  async costsOf(rounds: number, repeats: number, jobs: ((n: number) => Promise<unknown>)[]): Promise<number[]> {
    const costs = jobs.map((): number[] => []);
    for (let round = 0, n = 0; round <= rounds; round++) {
      for (const [index, job] of jobs.entries()) {
        const before = this.cpuMicroseconds();
        for (let done = 0; done < repeats; done++) await job(++n);
        if (round > 0) costs[index].push((this.cpuMicroseconds() - before) / repeats);
      }
    }
    return costs.map(median);
  }

  private async listening(): Promise<void> {
    const address = (): string | undefined => /listening on (\S+:\d+)/.exec(this.log)?.[1];
    while (!address()) await once(this.process.stderr!, "data");
    this.url = `ws://${address()}`;
  }
}
