// Pairs the initial content of a container with the content of its rival.
// docs/internals/decisions/0075-tentative-writes.md has the rules.
import * as Y from "yjs";
import { listIn } from "../../base/maps.js";
import { fingerprint, isTuple, KEY_NAMES, keyOf, sameKey } from "../../document/content.js";
import { units } from "../../document/difference.js";
import { idKey } from "../../document/insertions.js";
import { plain } from "../../document/json.js";
import { commonSubsequence, pairInOrder } from "../../document/sequence.js";
import { firstEndingAfter, updateOf } from "../../document/updates.js";
import type { Struct, Units } from "../../document/updates.js";
import { counterparts, isSingleEntry, meetsEmptiedList } from "./initial_content.js";
import type { Creation } from "./marks.js";
import { memberOf, sameKind } from "./rivals.js";

type Type = Y.AbstractType<unknown>;
type List = Y.Array<unknown> | Y.XmlFragment;

/** Receives each unit that yields, with the rival's unit that stands for it, or null if there is none. A member comes with its value. */
export type Yield = (ours: Y.ID, theirs: Y.ID | null, value?: unknown) => void;

/** @shortKeys */
export interface Merge {
  give: Yield;
  /** The writer had deleted the rival. Plain members and positions are then newer, and do not yield. */
  wasDeleted?: boolean;
  /** Decides whether a unit yields to one that the rival has deleted. Without it, none does. */
  drops?: ((ours: Y.ID) => boolean) | undefined;
}

/** Returns the structs of an update that begin in `range`. They must stay unchanged. */
export type StructFinder = (range: Units) => Struct[];

/** Decodes `update` once, since it may have thousands of creations. */
export function structFinderOf(update: Uint8Array): StructFinder {
  const clients = new Map<number, { clock: number; len: 1; struct: Struct }[]>();
  for (const struct of Y.decodeUpdate(update).structs) {
    const { client, clock } = struct.id;
    listIn(clients, client).push({ clock, len: 1, struct });
  }
  return ({ client, clock, len }) => {
    const starts = clients.get(client) ?? [];
    return starts
      .slice(firstEndingAfter(starts, clock), firstEndingAfter(starts, clock + len))
      .map(({ struct }) => struct);
  };
}

/** Makes a creation yield to `rival`, and returns false if it replaces that instead. `within` reads the update that has the creation. */
export function mergeCreation(
  mark: Creation,
  within: StructFinder,
  rival: Type,
  merge: Merge,
): boolean {
  const { give, wasDeleted } = merge;
  const { client, clock } = mark.content;
  const initial = mark.was === undefined ? initialValue(mark, within) : undefined;
  if (areOtherRecords(initial, rival) || (wasDeleted && arePositions(initial, rival))) return false;
  give(Y.createID(mark.client, mark.clock), rival._item!.id);
  if (mark.was === undefined)
    mergeContent(
      initial,
      rival,
      wasDeleted || isSingleEntry(initial) || meetsEmptiedList(initial, rival)
        ? { ...merge, drops: undefined }
        : merge,
    );
  else
    mergeString(mark.was, (at) => Y.createID(client, clock + at), rival as unknown as Y.Text, give);
  return true;
}

function areOtherRecords(ours: unknown, theirs: unknown): boolean {
  const keysOf = (map: Y.Map<unknown>): unknown =>
    Object.fromEntries(KEY_NAMES.map((name) => [name, map.get(name)]));
  return (
    ours instanceof Y.Map &&
    theirs instanceof Y.Map &&
    sameKey(keysOf(ours), keysOf(theirs)) === false
  );
}

function arePositions(ours: unknown, theirs: unknown): boolean {
  return (
    ours instanceof Y.Array &&
    theirs instanceof Y.Array &&
    ours.length > 1 &&
    ours.length === theirs.length &&
    isTuple(ours.toArray()) &&
    isTuple(theirs.toArray())
  );
}

/** Makes the content of `ours` yield to that of `theirs`, if they are containers of one kind. */
export function mergeContent(ours: unknown, theirs: unknown, merge: Merge): void {
  if (!sameKind(ours, theirs)) return;
  if (ours instanceof Y.Map) mergeMembers(ours, theirs as Type, merge);
  else if (ours instanceof Y.Array || ours instanceof Y.XmlFragment)
    mergeElements(ours, theirs as List, merge);
  else if (ours instanceof Y.Text) mergeText(ours, theirs as Y.Text, merge);
}

function mergeMembers(ours: Y.Map<unknown>, theirs: Type, merge: Merge): void {
  for (const [key, value] of ours) {
    const other = memberOf(theirs, key);
    if (theirs._map.get(key)?.deleted) drop(ours._map.get(key)!.lastId, value, null, merge);
    if (
      other === undefined ||
      (other === null && value instanceof Y.AbstractType) ||
      areOtherRecords(value, other)
    )
      continue;
    if (merge.wasDeleted && (!sameKind(value, other) || arePositions(value, other))) continue;
    pair(ours._map.get(key)!.lastId, value, theirs._map.get(key)!.lastId, other, merge);
  }
}

function mergeElements(ours: List, theirs: List, merge: Merge): void {
  const [values, others] = [ours.toArray(), theirs.toArray()];
  const [ids, otherIds] = [liveIds(ours), liveIds(theirs)];
  if (arePositions(ours, theirs)) return ids.forEach((id, at) => merge.give(id, otherIds[at]!));
  const identities = (list: unknown[]): string[] => list.map(plain).map(identityOf);
  const first = merge.drops
    ? counterparts(ours, theirs, (a, b) => identityOf(plain(a)) === identityOf(plain(b)))
    : [];
  const taken = new Set(first.map(({ id }) => idKey(id)));
  pairInOrder(identities(others), identities(values)).forEach((other, at) => {
    const [id, value, unit] = [ids[at]!, values[at], first[at]];
    if (unit && !unit.deleted) pair(id, value, unit.id, unit.value, merge);
    else if (other >= 0 && !taken.has(idKey(otherIds[other]!)))
      pair(id, value, otherIds[other]!, others[other], merge);
    else if (unit) drop(id, value, unit.id, merge);
  });
}

function mergeText(ours: Y.Text, theirs: Y.Text, merge: Merge): void {
  const start = units(theirs).indexOf(units(ours));
  const [ids, otherIds] = [liveIds(ours), liveIds(theirs)];
  if (start >= 0) return ids.forEach((id, at) => merge.give(id, otherIds[start + at]!));
  if (!merge.drops) return;
  for (const [at, { id, deleted }] of counterparts(ours, theirs, Object.is).entries())
    if (!deleted || merge.drops(ids[at]!)) merge.give(ids[at]!, id);
}

function mergeString(
  was: string,
  idAt: (index: number) => Y.ID,
  theirs: Y.Text,
  give: Yield,
): void {
  const [letters, others, otherIds] = [[...was], [...units(theirs)], liveIds(theirs)];
  let end = 0;
  const starts = others.map(({ length }) => (end += length) - length);
  let index = 0;
  commonSubsequence(others, letters).forEach((other, at) => {
    for (let half = 0; half < letters[at]!.length; ++half)
      give(idAt(index++), other < 0 ? null : otherIds[starts[other]! + half]!);
  });
}

function pair(id: Y.ID, value: unknown, otherId: Y.ID, other: unknown, merge: Merge): void {
  merge.give(id, otherId, value);
  if (sameKind(value, other)) return mergeContent(value, other, merge);
  if (value instanceof Y.AbstractType) dropContent(value, merge.give);
}

/** Leaves out a value that the rival has deleted. Later insertions beside a plain element follow the `tombstone`. */
function drop(id: Y.ID, value: unknown, tombstone: Y.ID | null, { give, drops }: Merge): void {
  if (!drops?.(id)) return;
  give(id, value instanceof Y.AbstractType ? null : tombstone);
  if (value instanceof Y.AbstractType) dropContent(value, give);
}

function dropContent(type: Type, give: Yield): void {
  const items = [...type._map.values()];
  for (let item = type._start; item; item = item.right) items.push(item);
  for (const { id, length, content } of items) {
    for (let at = 0; at < length; ++at) give(Y.createID(id.client, id.clock + at), null);
    if (content instanceof Y.ContentType) dropContent(content.type, give);
  }
}

/** Equal for equal elements, and for records with the same key. */
function identityOf(json: unknown): string {
  const name = KEY_NAMES.find((each) => keyOf(json, each) !== undefined);
  return name
    ? JSON.stringify([name, keyOf(json, name)])
    : `=${fingerprint(json, (value) => value)}`;
}

function liveIds({ _start }: Pick<Type, "_start">): Y.ID[] {
  const ids = [];
  for (let item = _start; item; item = item.right) {
    for (let at = 0; !item.deleted && item.countable && at < item.length; ++at)
      ids.push(Y.createID(item.id.client, item.id.clock + at));
  }
  return ids;
}

/** The container of `mark` with only its initial content, under the same IDs in a document of its own. */
function initialValue(mark: Creation, within: StructFinder): unknown {
  const [{ id, content }] = within(mark) as [Y.Item];
  const initial = within(mark.content);
  const last = initial.at(-1);
  const length = mark.content.clock + mark.content.len - (last?.id.clock ?? 0);
  // Yjs has merged what was appended in the same turn into the last struct.
  if (last instanceof Y.Item && length < last.length) {
    const { origin, rightOrigin, parent, parentSub } = last;
    const part = last.content.copy();
    part.splice(length);
    initial[initial.length - 1] = new Y.Item(
      last.id,
      null,
      origin,
      null,
      rightOrigin,
      parent,
      parentSub,
      part,
    );
  }
  const all = [
    new Y.Item(id, null, null, null, null, "data" as never, "value", content),
    ...initial,
  ];
  const starts = all.filter(({ id }, at) => id.clock > 0 && id.client !== all[at - 1]?.id.client);
  const doc = new Y.Doc();
  Y.applyUpdate(
    doc,
    updateOf([...starts.map(({ id }) => new Y.GC(Y.createID(id.client, 0), id.clock)), ...all], {
      clients: new Map(),
    }),
  );
  return doc.getMap("data").get("value");
}
