// What is done to Yjs' updates without a document, beyond what Yjs has for it. Update format 1:
// docs/internals/crdt.md.
import * as encoding from "lib0/encoding";
import * as Y from "yjs";
import { listIn } from "../base/maps.js";
import { randomId } from "../base/random.js";

/** A range of one client's ids, without `to`. */
export interface Ids {
  client: number;
  from: number;
  to: number;
}

/** The ids that an update has, a range of each client. */
export function idsOf(update: Uint8Array): Ids[] {
  const { from, to } = Y.parseUpdateMeta(update);
  return [...from].map(([client, clock]) => ({ client, from: clock, to: to.get(client)! }));
}

/** The item that holds `id`, or null if the document lacks the ID or has no item under it. */
export function itemAt(doc: Y.Doc, id: Y.ID): Y.Item | null {
  const structs = doc.store.clients.get(id.client);
  const last = structs?.[structs.length - 1];
  const struct = last && id.clock < last.id.clock + last.length && structs![Y.findIndexSS(structs!, id.clock)];
  return struct instanceof Y.Item ? struct : null;
}

const collectsAll = (): boolean => true;

/** An object's first document. Its successors take over its `gcFilter`, and Yjs's default one would keep it alive. */
export const firstDocument = (): Y.Doc => new Y.Doc({ gcFilter: collectsAll, guid: randomId() });

/** A new document with these updates. */
export function documentOf(updates: Uint8Array[]): Y.Doc {
  // Yjs's own ID takes 31 calls for random numbers.
  const doc = new Y.Doc({ guid: randomId() });
  doc.transact(() => updates.forEach((update) => Y.applyUpdate(doc, update)));
  return doc;
}

/** `len` units of one client, from `clock` on. */
export interface Units {
  client: number;
  clock: number;
  len: number;
}

/** Units that one edit has inserted and deleted. Wholes that overlap are one edit. */
export type Whole = Units[];

/** The structs of `doc` that have some of these units. */
export function structsIn(doc: Y.Doc, { client, clock, len }: Units): (Y.Item | Y.GC)[] {
  if (len <= 0 || clock >= Y.getState(doc.store, client)) return [];
  const all = doc.store.clients.get(client)!;
  const first = Y.findIndexSS(all, clock);
  let end = first + 1;
  while (end < all.length && all[end]!.id.clock < clock + len) ++end;
  return all.slice(first, end);
}

/** A delete set of these units, sorted and merged. */
export function deletionsFrom(units: Units[]): Deletions {
  const clients: Deletions["clients"] = new Map();
  let isSorted = true;
  for (const { client, clock, len } of units) {
    if (len <= 0) continue;
    const ranges = listIn(clients, client);
    const last = ranges.at(-1);
    if (last && clock >= last.clock && clock <= last.clock + last.len) last.len = Math.max(last.len, clock + len - last.clock);
    else ranges.push({ clock, len });
    isSorted &&= !last || clock >= last.clock;
  }
  return isSorted ? { clients } : Y.mergeDeleteSets([{ clients }]);
}

/** For an update of this client, which writes no empty range. It then ends with a zero only if it deletes nothing. */
export const deleteSetOf = (update: Uint8Array): Deletions => (update.at(-1) === 0 ? { clients: new Map() } : Y.decodeUpdate(update).ds);

export function unitsIn({ clients }: Deletions): Units[] {
  const units: Units[] = [];
  clients.forEach((ranges, client) => ranges.forEach(({ clock, len }) => units.push({ client, clock, len })));
  return units;
}

/** Deletes units that the transaction's document has. */
export function deleteUnits(transaction: Y.Transaction, units: Units[]): void {
  // This splits the ranges off their items.
  Y.iterateDeletedStructs(transaction, deletionsFrom(units), (struct) => {
    if (!(struct instanceof Y.Item)) return;
    struct.delete(transaction);
    (struct.parent as Y.AbstractType<unknown>)._searchMarker?.splice(0);
  });
}

/** The structs of one client from a clock on. */
export interface Tail {
  client: number;
  clock: number;
  structs: (Y.Item | Y.GC)[];
  /** The units of the first struct that lie before `clock`. */
  offset: number;
}

export function idsOfTail({ client, clock, structs }: Tail): Ids {
  const last = structs.at(-1)!;
  return { client, from: clock, to: last.id.clock + last.length };
}

/** What `doc` has of `clients` beyond `clocks`. */
export function tailsSince(doc: Y.Doc, clocks: Map<number, number>, clients: Iterable<number> = doc.store.clients.keys()): Tail[] {
  const tails: Tail[] = [];
  for (const client of clients) {
    const all = doc.store.clients.get(client);
    const last = all?.[all.length - 1];
    const clock = clocks.get(client) ?? 0;
    if (!last || last.id.clock + last.length <= clock) continue;
    const structs = last.id.clock <= clock ? [last] : all.slice(Y.findIndexSS(all, clock));
    tails.push({ client, clock, structs, offset: clock - structs[0]!.id.clock });
  }
  return tails;
}

/** Encodes the structs that `doc` has beyond `clocks`, with `deletions`. Returns null if both are empty. */
export function updateSince(doc: Y.Doc, clocks: Map<number, number>, deletions: Deletions): Uint8Array | null {
  return updateOfTails(tailsSince(doc, clocks), deletions);
}

/** Returns null if both are empty. */
export function updateOfTails(tails: Tail[], deletions: Deletions): Uint8Array | null {
  return tails.length > 0 || deletions.clients.size > 0 ? writeRuns(tails, deletions) : null;
}

/** Uses ids up, with nothing under them, so that what was made later needs nothing that is not there. */
export function emptied(ids: Ids[]): Uint8Array {
  const encoder = encoding.createEncoder();
  const numbers = (...all: number[]): void => all.forEach((each) => encoding.writeVarUint(encoder, each));
  numbers(ids.length);
  // Each client has one struct, a GC (0).
  for (const { client, from, to } of ids) numbers(1, client, from, 0, to - from);
  numbers(0); // no deletions
  return encoding.toUint8Array(encoder);
}

export type Decoded = ReturnType<typeof Y.decodeUpdate>;
export type Struct = Decoded["structs"][number];
/** By client. */
export type Deletions = { clients: Map<number, { clock: number; len: number }[]> };

/** The consecutive structs of one client in an update. */
type Run = Omit<Tail, "structs"> & { structs: Struct[] };

/**
 * Whether all that a transaction did was to delete formats. Yjs does so by itself where some say
 * nothing new after others' changes, also for somebody who only reads. To be asked before it is over.
 */
export function tidiesUp(transaction: Y.Transaction): boolean {
  const { deleteSet, beforeState, afterState } = transaction;
  let formats = [...afterState].every(([client, clock]) => clock === beforeState.get(client));
  Y.iterateDeletedStructs(transaction, deleteSet, (struct: Y.Item | Y.GC) => {
    formats &&= struct instanceof Y.Item && struct.content.constructor === Y.ContentFormat;
  });
  return formats;
}

/**
 * The same as several updates, each `bytesMax` long at most where no single value or character is
 * longer than that; the deletions are one by themselves, the last. None depends on a later one.
 */
export function pieces(update: Uint8Array, bytesMax: number): Uint8Array[] {
  const { structs, ds } = Y.decodeUpdate(update);
  const written: Uint8Array[] = [];
  let runs = new Map<number, Run>();
  let bytes = 0;
  const finish = (deletions?: Deletions): void => {
    written.push(write(runs, deletions));
    runs = new Map();
    bytes = 0;
  };
  const take = (struct: Struct): void => {
    const encoded = encodeStruct(struct);
    // Yjs makes one struct of what somebody appended bit by bit.
    const rest = encoded.length + RUN_BYTES > bytesMax ? cutInHalf(struct) : null;
    if (rest) {
      take(struct);
      take(rest);
      return;
    }
    if (bytes > 0 && bytes + encoded.length + RUN_BYTES > bytesMax) finish();
    bytes += encoded.length + (add(runs, struct) ? RUN_BYTES : 0);
  };
  for (const struct of inOrder(structs)) take(struct);
  if (runs.size > 0) finish();
  if (ds.clients.size > 0) finish(ds);
  return written;
}

/**
 * The structs of an update, each after what it needs of them. A new type is followed by its content,
 * also where it is the value of a hot key and so has another client ID.
 */
export function inOrder(structs: Struct[]): Struct[] {
  if (structs.every(({ id }) => id.client === structs[0]!.id.client)) return structs;
  const ordered: Struct[] = [];
  const left = new Map<number, Struct[]>();
  const fillers = new Set<number>();
  for (const struct of structs) {
    const { client } = struct.id;
    const own = left.get(client);
    if (own) own.push(struct);
    else left.set(client, [struct]);
    const parent = needs(struct)[2];
    if (parent && parent.client !== client) fillers.add(client);
  }
  for (const own of left.values()) own.reverse(); // the next one is the last: it is popped
  const isMissing = (id: Y.ID | null): boolean => {
    const next = id && left.get(id.client)?.at(-1);
    return !!next && id.clock >= next.id.clock;
  };
  for (const client of new Set([...fillers, ...left.keys()])) {
    // Each ID is needed by the next struct of the client before it.
    const wanted = [Y.createID(client, Infinity)];
    while (wanted.length > 0) {
      const id = wanted.at(-1)!;
      if (!isMissing(id)) {
        wanted.pop();
        continue;
      }
      const own = left.get(id.client)!;
      const missing = needs(own.at(-1)!).find(isMissing);
      if (!missing) ordered.push(own.pop()!);
      else if (wanted.push(missing) > left.size) break; // a cycle
    }
  }
  return ordered;
}

/** An update of these; each client's structs follow one another. */
export function updateOf(structs: Struct[], deletions: Deletions): Uint8Array {
  const runs = new Map<number, Run>();
  for (const struct of structs) add(runs, struct);
  return write(runs, deletions);
}

/** An update without its structs from these clocks on, and without what `others` delete. */
export function without(update: Uint8Array, ends: Map<number, number>, others: Uint8Array[]): Uint8Array {
  const { structs, ds } = Y.decodeUpdate(update);
  const runs = new Map<number, Run>();
  for (const struct of structs) {
    const { client, clock } = struct.id;
    const length = Math.min(struct.length, (ends.get(client) ?? Infinity) - clock);
    if (length <= 0) continue;
    if (length < struct.length) {
      if (struct instanceof Y.Item) struct.content.splice(length); // returns the rest
      struct.length = length;
    }
    add(runs, struct);
  }
  return write(runs, deletionsFrom(outside(unitsIn(ds), Y.mergeDeleteSets(others.map((other) => Y.decodeUpdate(other).ds)))));
}

/** The parts of `units` that are not in `set`. */
export function outside(units: Units[], set: Deletions): Units[] {
  const parts: Units[] = [];
  for (const { client, clock: first, len } of units) {
    const [holes, end] = [set.clients.get(client) ?? [], first + len];
    let clock = first;
    for (let at = firstEndingAfter(holes, clock), hole = holes[at]; hole && hole.clock < end; hole = holes[++at]) {
      if (hole.clock > clock) parts.push({ client, clock, len: hole.clock - clock });
      clock = hole.clock + hole.len;
    }
    if (clock < end) parts.push({ client, clock, len: end - clock });
  }
  return parts;
}

/** The parts of `units` that are in `set`. */
export function inside(units: Units[], set: Deletions): Units[] {
  return set.clients.size === 0 ? [] : outside(units, deletionsFrom(outside(units, set)));
}

/** As `{ ...id, len: 1 }`, which takes many times as long. */
export const unitAt = ({ client, clock }: Y.ID): Units => ({ client, clock, len: 1 });

/** The units that `update` inserts. */
export const unitsInserted = (update: Uint8Array): Units[] =>
  idsOf(update).map(({ client, from, to }) => ({ client, clock: from, len: to - from }));

/** What any of `updates` deletes. */
export const deleteSetOfAll = (updates: Uint8Array[]): Deletions =>
  Y.mergeDeleteSets(updates.map((update) => Y.decodeUpdate(update).ds));

export const rangeOf = ({ id: { client, clock }, length }: Struct): Units => ({ client, clock, len: length });

export const originAt = ({ id, origin }: Y.Item, clock: number): Y.ID | null => (clock > id.clock ? Y.createID(id.client, clock - 1) : origin);

/** Some units of a decoded item, which stays as it is. */
export function sliceOf(item: Y.Item, { client, clock, len }: Units): Y.Item {
  if (len === item.length) return item;
  const offset = clock - item.id.clock;
  const content = offset > 0 ? item.content.copy().splice(offset) : item.content.copy();
  if (len < content.getLength()) content.splice(len);
  return new Y.Item(Y.createID(client, clock), null, originAt(item, clock), null, item.rightOrigin, item.parent, item.parentSub, content);
}

/** As `Y.mergeUpdates`, whose time grows with the square of the number of updates. */
export function mergeUpdates(updates: Uint8Array[]): Uint8Array {
  const group = 32;
  if (updates.length <= group) return Y.mergeUpdates(updates);
  return mergeUpdates(Array.from({ length: Math.ceil(updates.length / group) }, (_, at) => Y.mergeUpdates(updates.slice(at * group, (at + 1) * group))));
}

/** Binary search in sorted, disjoint ranges. */
export function firstEndingAfter(ranges: { clock: number; len: number }[], clock: number): number {
  let [low, high] = [0, ranges.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (ranges[middle]!.clock + ranges[middle]!.len <= clock) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Whether one of the ranges contains `id`. */
export function contains(ranges: Ids[], { client, clock }: Y.ID): boolean {
  return ranges.some((range) => range.client === client && range.from <= clock && clock < range.to);
}

/** Whether an update needs nothing but itself and what a document, or one with these clocks, has. */
export function standsOn(update: Uint8Array, clocks: Map<number, number> | Y.Doc): boolean {
  const { from, to } = Y.parseUpdateMeta(update);
  const known = (client: number): number => (clocks instanceof Map ? (clocks.get(client) ?? 0) : Y.getState(clocks.store, client));
  const isThere = (client: number, end: number): boolean => end <= Math.max(known(client), to.get(client) ?? 0);
  const { structs, ds } = Y.decodeUpdate(update);
  return (
    [...from].every(([client, clock]) => clock <= known(client)) &&
    structs.every((struct) => needs(struct).every((id) => !id || isThere(id.client, id.clock + 1))) &&
    [...ds.clients].every(([client, ranges]) => ranges.every(({ clock, len }) => isThere(client, clock + len)))
  );
}

/** Leaves the first half of its content in a struct and returns the other; null where it has only one unit. */
function cutInHalf(struct: Struct): Struct | null {
  if (!(struct instanceof Y.Item)) return null;
  const { id, content, length, rightOrigin, parent, parentSub } = struct;
  let at = length >> 1;
  if (content instanceof Y.ContentString && /[\ud800-\udbff]/.test(content.str.charAt(at - 1))) ++at; // a character has two
  if (at === 0 || at === length) return null;
  struct.length = at;
  const [next, last] = [at, at - 1].map((offset) => Y.createID(id.client, id.clock + offset));
  return new Y.Item(next!, null, last!, null, rightOrigin, parent, parentSub, content.splice(at));
}

function encodeStruct(struct: Struct): Uint8Array {
  const encoder = new Y.UpdateEncoderV1();
  struct.write(encoder, 0);
  return encoding.toUint8Array(encoder.restEncoder);
}

/** Whether it begins a run. */
function add(runs: Map<number, Run>, struct: Struct): boolean {
  const { client, clock } = struct.id;
  const run = runs.get(client);
  if (run) run.structs.push(struct);
  else runs.set(client, { client, clock, structs: [struct], offset: 0 });
  return !run;
}

/** What the head of a run takes, at most: a client, a clock and a count. */
const RUN_BYTES = 24;

/** What has to be there before the struct, besides what its client made earlier. */
export function needs(struct: Struct): (Y.ID | null)[] {
  if (!(struct instanceof Y.Item)) return [];
  const parent: unknown = struct.parent;
  return [struct.origin, struct.rightOrigin, parent instanceof Y.ID ? parent : null];
}

function write(runs: Map<number, Run>, deletions?: Deletions): Uint8Array {
  return writeRuns([...runs.values()], deletions);
}

function writeRuns(runs: Run[], deletions?: Deletions): Uint8Array {
  const structEncoder = new Y.UpdateEncoderV1();
  const encoder = structEncoder.restEncoder;
  const pair = (first: number, second: number): void => {
    encoding.writeVarUint(encoder, first);
    encoding.writeVarUint(encoder, second);
  };
  encoding.writeVarUint(encoder, runs.length);
  // Y.mergeUpdates relies on this order.
  for (const { client, clock, structs, offset } of runs.sort((a, b) => b.client - a.client)) {
    encoding.writeVarUint(encoder, structs.length);
    pair(client, clock);
    structs.forEach((struct, at) => struct.write(structEncoder, at === 0 ? offset : 0));
  }
  encoding.writeVarUint(encoder, deletions?.clients.size ?? 0);
  deletions?.clients.forEach((ranges, client) => {
    pair(client, ranges.length);
    for (const { clock, len } of ranges) pair(clock, len);
  });
  return encoding.toUint8Array(encoder);
}
