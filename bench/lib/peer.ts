// A `syncline peer` in another process, and the commands that talk to it.
import { execFileSync } from "node:child_process";
import { kibibytesOf } from "./measure.js";
import { Process } from "./process.js";

interface Status {
  identity: string;
  address: string;
  connections: { bytes_received: number }[];
  objects: { bytes: number }[];
}

export class Peer {
  private constructor(
    private readonly syncline: string,
    private readonly child: Process,
    readonly endpoint: string,
  ) {}

  static async start(syncline: string, data: string, more: string[] = []): Promise<Peer> {
    const options = ["--listen", "127.0.0.1:0", "--gossip", "127.0.0.1:0", "--data", data, ...more];
    const child = new Process([syncline, "peer", ...options]);
    return new Peer(syncline, child, await child.address());
  }

  get pid(): number {
    return this.child.pid;
  }

  run(...words: string[]): string {
    return execFileSync(this.syncline, [...words, "--hub", `ws://${this.endpoint}`], { encoding: "utf8" }).trim();
  }

  status(): Status {
    return JSON.parse(this.run("peers", "--json")) as Status;
  }

  residentBytes(): number {
    return 1024 * kibibytesOf(this.pid, "VmRSS");
  }

  async stop(): Promise<void> {
    await this.child.end("SIGTERM");
  }
}
