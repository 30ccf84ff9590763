// The IDs that the units of an old document have after a compaction.
// docs/reference/protocol.md specifies the encoding.
import * as decoding from "lib0/decoding";
import * as Y from "yjs";
import { hash } from "../incarnation.js";
import { firstEndingAfter } from "../updates.js";

/** `len` old units from `clock` on, which have consecutive new IDs from `to` on. */
export interface Run {
  clock: number;
  len: number;
  to: Y.ID;
}

/**
 * The hub's map covers the units that it had. A unit that never reached it gets an ID that follows
 * from its old ID and the two incarnations, so tabs that reapply the same edit make it only once.
 */
export class IdMap {
  private readonly clients = new Map<number, { end: number; runs: Run[] }>();
  private readonly shift: number;

  /** The map leads from the incarnation `from` to `to`. Throws if `bytes` end early. */
  constructor(bytes: Uint8Array, from: string, to: string) {
    this.shift = (hash(to) - hash(from)) >>> 0;
    const decoder = decoding.createDecoder(bytes);
    const read = (): number => decoding.readVarUint(decoder);
    const targets: number[] = [];
    for (let count = read(); count > 0; --count) targets.push(read());
    let newEnd = 0;
    for (let count = read(); count > 0; --count) {
      const [client, end] = [read(), read()];
      const runs: Run[] = [];
      for (let left = read(), oldEnd = 0; left > 0; --left) {
        const [clock, len, target] = [oldEnd + read(), read(), targets[read()]!];
        const to = Y.createID(target, newEnd + decoding.readVarInt(decoder));
        runs.push({ clock, len, to });
        oldEnd = clock + len;
        newEnd = to.clock + len;
      }
      this.clients.set(client, { end, runs });
    }
  }

  /** The state vector of the hub's old document. */
  get clocks(): Map<number, number> {
    return new Map(Array.from(this.clients, ([client, { end }]) => [client, end]));
  }

  /** The first clock of `client` that never reached the hub. */
  end(client: number): number {
    return this.clients.get(client)?.end ?? 0;
  }

  /** The new ID of a unit, or null if the hub's old document had it deleted. */
  find({ client, clock }: Y.ID): Y.ID | null {
    return this.runsIn(client, clock, clock + 1)[0]?.to ?? null;
  }

  /** The parts of a range of old units that have new IDs, in order. */
  runsIn(client: number, from: number, to: number): Run[] {
    const { end, runs } = this.clients.get(client) ?? { end: 0, runs: [] };
    const parts: Run[] = [];
    const add = (run: Run): void => {
      const clock = Math.max(from, run.clock);
      const len = Math.min(to, run.clock + run.len) - clock;
      if (len > 0) parts.push({ clock, len, to: Y.createID(run.to.client, run.to.clock + clock - run.clock) });
    };
    for (let at = firstEndingAfter(runs, from); at < runs.length && runs[at]!.clock < to; ++at) add(runs[at]!);
    // Adding a constant keeps the IDs of hot keys consecutive.
    add({ clock: end, len: Infinity, to: Y.createID((client + this.shift) % 2 ** 32, 0) });
    return parts;
  }
}
