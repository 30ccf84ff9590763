// A hub in another process, with its clients and their costs.
import { Syncer } from "@syncline/client";
import type { SyncerOptions } from "@syncline/client";
import { WebSocket } from "ws";
import { type HubProcess, withHub, withHubAt } from "./hub_process.js";
import { cpuMicrosecondsOf } from "./measure.js";
import { median } from "./median.mjs";

export const identityOf = (name: string): string => `hyperty://bench/${name}`;

export class Hub {
  /** The bytes of all messages that its clients have received, without compression. */
  received = 0;
  private readonly clients: Syncer[] = [];

  private constructor(readonly process: HubProcess) {}

  /** Runs `body` with a new hub, and returns the hub's log. `command` ends with the path of `syncline`. */
  static async run(command: string[], body: (hub: Hub) => Promise<void>, options: string[] = []): Promise<string> {
    const [, log] = await withHub(command, (process) => new Hub(process).serve(body), undefined, options);
    return log;
  }

  /** Runs `body` with a hub that starts on the data in `directory`, and returns its result. */
  static async runAt<T>(directory: string, syncline: string, body: (hub: Hub) => Promise<T>): Promise<T> {
    const [result] = await withHubAt(directory, [syncline], (process) => new Hub(process).serve(body));
    return result;
  }

  private serve<T>(body: (hub: Hub) => Promise<T>): Promise<T> {
    return body(this).finally(() => Promise.all(this.clients.map((client) => client.close())));
  }

  get url(): string {
    return this.process.url;
  }

  connect(name: string, token?: string): Syncer {
    const count = (message: ArrayBuffer): number => (this.received += message.byteLength);
    class Counting extends WebSocket {
      constructor(url: string, protocol: string) {
        super(url, protocol, { perMessageDeflate: false });
        this.on("message", count);
      }
    }
    const client = new Syncer({
      url: this.url,
      identity: identityOf(name),
      token,
      WebSocket: Counting as unknown as SyncerOptions["WebSocket"],
    });
    this.clients.push(client);
    return client;
  }

  async rest(name: string, method: string, path: string, body?: unknown): Promise<void> {
    const response = await fetch(
      `${this.url.replace("ws", "http")}/api/v1/objects${path}?identity=${identityOf(name)}`,
      { method, body: JSON.stringify(body) },
    );
    const text = await response.text();
    if (!response.ok) throw new Error(`${method} ${path}: ${text}`);
  }

  cpuMicroseconds(): number {
    return cpuMicrosecondsOf(this.process.pid);
  }

  /** Returns the median CPU time for each of `jobs`, which alternate. One further round warms up. */
  async costsOf(
    rounds: number,
    repeats: number,
    jobs: ((n: number) => Promise<unknown>)[],
  ): Promise<number[]> {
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
}
