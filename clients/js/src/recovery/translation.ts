// Where the units of an old document are in a rebuilt one.
//
// A reapplied unit keeps its clock, under the successor of its client ID. So every tab and session
// derives the same new ID, and finds an edit that another one has already reapplied. The hub may also have
// accepted the original of a reapplied unit, which then stands for it.
import * as Y from "yjs";
import { idKey, isLive } from "../document/insertions.js";
import { predecessorsOf, successorOf, successorsOf } from "../document/successors.js";
import { itemAt, rangeOf, structsIn } from "../document/updates.js";
import type { Units } from "../document/updates.js";
import type { Restoration } from "../writing/restorations.js";
import type { IdMap, Run } from "./id_map.js";

/** A client that holds an old client's units from the clock `from` on. */
interface Lane {
  client: number;
  from: number;
}

/**
 * Where the units of one old client may be.
 * @shortKeys
 */
interface Clients {
  /** In the hub's map. */
  sources: Lane[];
  /** In the new document, if the map lacks them. */
  lanes: Lane[];
  /** As the originals of reapplied units. */
  predecessors: number[];
}

const byClock = (a: { clock: number }, b: { clock: number }): number => a.clock - b.clock;

export class Translation {
  /** By old client and clock: the units that yield to a rival, and what stands for them. */
  private readonly yielded = new Map<number, Map<number, Y.ID | null>>();
  /** By their IDs, those that do so because an undo has cancelled them: a copy's source, or the unit itself. They have no rival. */
  readonly cancelled = new Map<string, Y.ID>();
  /** By old client. It holds while the new document has this many `clients`. */
  private readonly known = new Map<number, Clients & { clients: number }>();

  /** `map` leads to the IDs of `doc` if the hub has compacted the object. */
  constructor(
    private readonly doc: Y.Doc,
    private readonly map: IdMap | null,
  ) {}

  get crossesRestore(): boolean {
    return this.map?.crossesRestore ?? false;
  }

  /** Makes `theirs` stand for the old unit `ours`, which is not to be reapplied. */
  readonly give = (ours: Y.ID, theirs: Y.ID | null): void => {
    if (!this.yielded.has(ours.client)) this.yielded.set(ours.client, new Map());
    this.yielded.get(ours.client)!.set(ours.clock, theirs);
  };

  /** The source of a cancelled copy. Any other unit is its own. */
  sourceOf(id: Y.ID): Y.ID {
    return this.cancelled.get(idKey(id)) ?? id;
  }

  yields(client: number, clock: number): boolean {
    return this.yielded.get(client)?.has(clock) ?? false;
  }

  yieldsAny(units: Units): boolean {
    return entriesIn(this.yielded, units).length > 0;
  }

  /** Whether the new document has all of these old units, and has deleted none. */
  isLive(units: Units): boolean {
    return (
      this.absent(units).length === 0 && this.runsIn(units).every(({ to }) => isLive(this.doc, to))
    );
  }

  /** The new ID of a unit, or null if the new document has no item for it. */
  find({ client, clock }: Y.ID): Y.ID | null {
    const { lanes, predecessors } = this.clientsFor(client);
    // Most units have one item at most, under their own clock.
    if (!this.map && predecessors.length === 0 && !this.yields(client, clock)) {
      const ids = lanes
        .map((lane) => Y.createID(lane.client, clock))
        .filter((id) => itemAt(this.doc, id));
      if (ids.length < 2) return ids[0] ?? null;
    }
    const runs = this.runsIn({ client, clock, len: 1 });
    // Of a doubled unit, only the copy stays.
    const live =
      runs.length > 1 ? runs.find(({ to }) => !itemAt(this.doc, to)!.deleted) : undefined;
    return (live ?? runs[0])?.to ?? null;
  }

  /** The parts of old units for which the new document has items, in order. */
  runsIn(units: Units): Run[] {
    const { client, clock, len } = units;
    const { sources, lanes } = this.clientsFor(client);
    const runs: Run[] = [];
    for (const { client: source, from } of sources) {
      for (const run of this.map!.runsIn(source, Math.max(0, clock - from), clock + len - from))
        this.addItems({ ...run, clock: run.clock + from }, runs);
    }
    for (const lane of lanes) {
      const first = Math.max(clock, lane.from);
      this.addItems(
        { clock: first, len: clock + len - first, to: Y.createID(lane.client, first - lane.from) },
        runs,
      );
    }
    for (const run of this.originalsOf(units)) runs.push(run);
    for (const [at, to] of entriesIn(this.yielded, units))
      if (to) runs.push({ clock: at, len: 1, to });
    return runs.length > 1 ? runs.sort(byClock) : runs;
  }

  /** The parts of old units that the new document lacks, and that do not yield. */
  absent(units: Units): Units[] {
    const settled: Omit<Run, "to">[] = this.runsIn(units);
    for (const [clock] of entriesIn(this.yielded, units)) settled.push({ clock, len: 1 });
    if (settled.length > 1) settled.sort(byClock);
    settled.push({ clock: units.clock + units.len, len: 0 });
    const gaps = [];
    let { clock } = units;
    for (const run of settled) {
      if (run.clock > clock) gaps.push({ client: units.client, clock, len: run.clock - clock });
      clock = Math.max(clock, run.clock + run.len);
    }
    return gaps;
  }

  /** Whether these units may keep their IDs: none of them yields or has an original, and their client has no successor. */
  keeps(units: Units): boolean {
    if (this.map) return false;
    const { lanes, predecessors } = this.clientsFor(units.client);
    return (
      lanes.length === 1 &&
      !this.yieldsAny(units) &&
      (predecessors.length === 0 || this.originalsOf(units).length === 0)
    );
  }

  /** The parts of reapplied units that the new document has under an earlier ID. */
  originalsOf({ client, clock, len }: Units): Run[] {
    const runs: Run[] = [];
    for (const each of this.clientsFor(client).predecessors) {
      for (const run of this.map?.runsIn(each, clock, clock + len) ?? [
        { clock, len, to: Y.createID(each, clock) },
      ])
        this.addItems(run, runs);
    }
    return runs;
  }

  /**
   * The originals of reapplied elements and characters that are in their list or text twice. The hub
   * accepts both if the original arrives first. The later edits continue the copy.
   */
  doubled(units: Units): Units[] {
    const copies = this.map
      ? []
      : structsIn(this.doc, units).filter(
          (copy): copy is Y.Item => copy instanceof Y.Item && copy.parentSub === null,
        );
    return copies.flatMap((copy) => {
      const originals = this.originalsOf(rangeOf(copy)).map(({ to, len }) => ({ ...to, len }));
      return originals.filter(
        (id) => isLive(this.doc, id) && itemAt(this.doc, id)!.parent === copy.parent,
      );
    });
  }

  /** The first clock of `client` that never reached the hub under its old ID. */
  end(client: number): number {
    return this.map ? this.map.end(client) : Y.getState(this.doc.store, client);
  }

  /** Whether the new document has used the clock of an old unit, under any of its IDs. */
  hasReached(id: Y.ID): boolean {
    return (
      this.isDropped(id) ||
      this.clientsFor(id.client).lanes.some(
        ({ client, from }) => id.clock < from + Y.getState(this.doc.store, client),
      )
    );
  }

  /** The IDs that absent units have, if the new document has collected them with their container. Not for a compacted one. */
  collected(units: Units): Run[] {
    let { clock } = units;
    return this.clientsFor(units.client).lanes.flatMap(({ client }) => {
      const run = {
        clock,
        len: Math.min(units.clock + units.len, Y.getState(this.doc.store, client)) - clock,
        to: Y.createID(client, clock),
      };
      if (run.len <= 0) return [];
      clock += run.len;
      return [run];
    });
  }

  /** A restoration that was reapplied, under the new IDs. */
  restorationsFor({ copy, ...source }: Restoration): Restoration[] {
    const runs = [
      ...this.runsIn(source),
      ...(this.map ? [] : this.absent(source).flatMap((units) => this.collected(units))),
    ];
    return runs.flatMap(({ clock, len, to }) => {
      const first = copy.clock + clock - source.clock;
      return this.runsIn({ client: copy.client, clock: first, len }).map((run) => ({
        client: to.client,
        clock: to.clock + run.clock - first,
        len: run.len,
        copy: run.to,
      }));
    });
  }

  get allYielded(): Units[] {
    return [...this.yielded].flatMap(([client, clocks]) =>
      Array.from(clocks.keys(), (clock) => ({ client, clock, len: 1 })),
    );
  }

  /** Whether a compaction has dropped the unit, which the hub had. */
  isDropped({ client, clock }: Y.ID): boolean {
    return this.clientsFor(client).sources.some(
      ({ client: source, from }) => clock >= from && clock < from + this.map!.end(source),
    );
  }

  /** The ID under which an absent unit is made again. Its client may lack the clocks before it. */
  allocate({ client, clock }: Y.ID): Y.ID {
    const { client: first, from } = this.clientsFor(client).lanes[0]!;
    let target = successorsOf(first, this.isUsed).at(-1) ?? first;
    if ((!this.map && target === client) || Y.getState(this.doc.store, target) > clock - from)
      target = successorOf(target);
    return Y.createID(target, clock - from);
  }

  /** Call it when the new document may have lost a client. */
  forgetClients(): void {
    this.known.clear();
  }

  private readonly isUsed = (client: number): boolean => this.doc.store.clients.has(client);

  private clientsFor(client: number): Clients {
    const { map } = this;
    const clients = this.doc.store.clients.size;
    let known = this.known.get(client);
    if (known?.clients !== clients) {
      const sources = map ? this.sourcesOf(client, map) : [];
      const firsts = map
        ? sources.map((source) => ({
            client: map.shifted(source.client),
            from: source.from + map.end(source.client),
          }))
        : [{ client, from: 0 }];
      const lanes = firsts.flatMap((first) => [
        first,
        ...successorsOf(first.client, this.isUsed).map((each) => ({ ...first, client: each })),
      ]);
      known = {
        clients,
        sources,
        lanes,
        predecessors: predecessorsOf(client, map ? (each) => map.end(each) > 0 : this.isUsed),
      };
      this.known.set(client, known);
    }
    return known;
  }

  /** The first source is `client` itself. */
  private sourcesOf(client: number, map: IdMap): Lane[] {
    const isKnown = (each: number): boolean => map.end(each) > 0 || this.isUsed(map.shifted(each));
    const olds = [
      client,
      ...successorsOf(
        client,
        (each) => isKnown(each) || map.earlier.some(({ ends }) => ends.has(each)),
      ),
    ];
    // A map across several compactions lists each client of an incarnation between them without its shift.
    const between = map.earlier.flatMap(({ shift, ends }) => {
      const listed = (each: number): number => (each - shift) >>> 0;
      return olds
        .filter((old) => ends.has(old))
        .flatMap((old) =>
          successorsOf((old + shift) % 2 ** 32, (each) => isKnown(listed(each))).map((each) => ({
            client: listed(each),
            from: ends.get(old)!,
          })),
        );
    });
    return [...olds.map((old) => ({ client: old, from: 0 })), ...between];
  }

  /** Adds the parts of a run for which the new document has items to `runs`. */
  private addItems({ clock, len, to }: Run, runs: Run[]): void {
    for (const struct of structsIn(this.doc, { client: to.client, clock: to.clock, len })) {
      const first = Math.max(struct.id.clock, to.clock);
      const end = Math.min(struct.id.clock + struct.length, to.clock + len);
      if (struct instanceof Y.Item)
        runs.push({
          clock: clock + first - to.clock,
          len: end - first,
          to: Y.createID(to.client, first),
        });
    }
  }
}

/** The entries for some units, in a table by client and clock. */
export function entriesIn<T>(
  table: Map<number, Map<number, T>>,
  { client, clock, len }: Units,
): [clock: number, value: T][] {
  const all = table.get(client);
  if (!all) return [];
  const clocks =
    len < all.size ? Array.from({ length: len }, (_, at) => clock + at) : [...all.keys()];
  return clocks
    .filter((at) => at >= clock && at < clock + len && all.has(at))
    .map((at) => [at, all.get(at)!]);
}
