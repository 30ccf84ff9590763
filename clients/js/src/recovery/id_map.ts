// The IDs that the units of an old document have after a compaction.
// docs/reference/protocol.md specifies the encoding.
import * as decoding from "lib0/decoding";
import * as Y from "yjs";
import { hash } from "../document/incarnation.js";
import { firstEndingAfter } from "../document/updates.js";

/** `len` old units from `clock` on, which have consecutive new IDs from `to` on. */
export interface Run {
  clock: number;
  len: number;
  to: Y.ID;
}

/** Says that a tab has reapplied stored edits of the incarnation `from` in `to`. `ends` has `IdMap.end` for their clients. */
export interface Crossing {
  from: string;
  to: string;
  ends: [client: number, end: number][];
}

/** What is added to a client ID whose units are reapplied across compactions. */
const shiftOf = (from: string, to: string): number => (hash(to) - hash(from)) >>> 0;

/**
 * The hub's map covers the units that it had. A unit that never reached it gets an ID that follows
 * from its old ID and the two incarnations, so tabs that reapply the same edit make it only once.
 */
export class IdMap {
  private readonly clients = new Map<number, { end: number; runs: Run[] }>();
  private readonly shift: number;
  /** The crossings from the old incarnation into one before the new. */
  earlier: { shift: number; ends: Map<number, number> }[] = [];

  /** The map leads from the incarnation `from` to `to`. Throws if `bytes` end early. */
  constructor(
    bytes: Uint8Array,
    readonly from: string,
    private readonly to: string,
    readonly crossesRestore = false,
  ) {
    this.shift = shiftOf(from, to);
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

  learn(crossings: Crossing[]): void {
    const earlier = crossings.filter(({ from, to }) => from === this.from && to !== this.to);
    this.earlier = earlier.map(({ from, to, ends }) => ({
      shift: shiftOf(from, to),
      ends: new Map(ends),
    }));
  }

  /** The crossing for edits of these clients that are reapplied by this map. */
  crossingOf(clients: Iterable<number>): Crossing {
    return {
      from: this.from,
      to: this.to,
      ends: Array.from(clients, (client) => [client, this.end(client)]),
    };
  }

  /** The state vector of the hub's old document. */
  get clocks(): Map<number, number> {
    return new Map(Array.from(this.clients, ([client, { end }]) => [client, end]));
  }

  /** The first clock of `client` that never reached the hub. */
  end(client: number): number {
    return this.clients.get(client)?.end ?? 0;
  }

  /** The new client of those units of `client` that never reached the hub. Their clocks count from `end`. */
  shifted(client: number): number {
    // Adding a constant keeps the IDs of hot keys consecutive.
    return (client + this.shift) % 2 ** 32;
  }

  /** The parts of a range of old units that the hub had and has kept, in order. */
  runsIn(client: number, from: number, to: number): Run[] {
    const runs = this.clients.get(client)?.runs ?? [];
    const parts: Run[] = [];
    for (
      let at = firstEndingAfter(runs, from);
      from < to && at < runs.length && runs[at]!.clock < to;
      ++at
    ) {
      const run = runs[at]!;
      const clock = Math.max(from, run.clock);
      parts.push({
        clock,
        len: Math.min(to, run.clock + run.len) - clock,
        to: Y.createID(run.to.client, run.to.clock + clock - run.clock),
      });
    }
    return parts;
  }
}
