// Change records: what happened to an object, in the words of the C++ API.
import * as Y from "yjs";
import { Assigned, idOfSlot } from "./assigned.js";
import { isText, spliceOf, units } from "./difference.js";
import { plain } from "./json.js";
import { halvesIn, indexerOf, stepsOf } from "./sequences.js";
import { itemAt } from "./updates.js";

export type Path = (string | number)[];

/**
 * Why a copy was rebuilt: without a refused write, as the object that has its URL now, after a
 * compaction, or with another part of the object. Remote changes from that time have it too.
 */
export type Cause = "refused" | "recreated" | "compacted" | "view_changed";

/** One change. `path` leads to the member, or, for a splice, to the list or text. */
export type Change = { path: Path; by: string | null; local: boolean; cause?: Cause } & (
  | { type: "add"; new: unknown }
  | { type: "update"; old: unknown; new: unknown }
  | { type: "delete"; old: unknown }
  | { type: "splice"; index: number; removed: number; inserted: unknown[] | string }
);

/**
 * What a transaction took away, as JSON of what it was before: a deleted type says that it is empty.
 * Valid inside the observer only: afterwards the contents are gone.
 */
function former(value: unknown, event: Y.YEvent<any>, embed = ""): unknown {
  if (!(value instanceof Y.AbstractType)) return value;
  const wasThere = (item: Y.Item): boolean => !event.adds(item) && (!item.deleted || event.deletes(item));
  const members = (): Record<string, unknown> => {
    const all: Record<string, unknown> = {};
    for (const [key, last] of value._map) {
      let item: Y.Item | null = last;
      while (item && event.adds(item)) item = item.left;
      if (item && wasThere(item)) all[key] = former(item.content.getContent()[item.length - 1], event);
    }
    return all;
  };
  if (value instanceof Y.Map) return members();
  const items: unknown[] = [];
  for (let item = value._start; item; item = item.right) {
    if (item.countable && wasThere(item)) items.push(...item.content.getContent().map((one) => former(one, event)));
  }
  if (value instanceof Y.Array) return items;
  // Of a text, its characters; embeds are no strings. Of XML, the source.
  const inside = items.map((item) => (typeof item === "string" ? item : embed)).join("");
  if (!(value instanceof Y.XmlElement)) return inside;
  const name = value.nodeName.toLowerCase();
  const attributes = Object.entries(members()).sort(([a], [b]) => (a < b ? -1 : 1));
  return `<${name}${attributes.map(([key, is]) => ` ${key}="${is}"`).join("")}>${inside}</${name}>`;
}

/** As Yjs's `event.path`, which walks each list from its start. */
function pathOf(event: Y.YEvent<any>): Path {
  if (event._path) return event._path;
  const path = [];
  for (let type = event.target; type._item && type !== event.currentTarget; type = type.parent) path.push(type._item.parentSub ?? indexerOf(type.parent)(type._item));
  return (event._path = path.reverse());
}

const PATH: PropertyDescriptor & ThisType<Y.YEvent<any>> = {
  configurable: true,
  get() {
    return pathOf(this);
  },
};

/** Yjs sorts the events for a deep observer by their paths. Makes it use `pathOf`; call it before the observers run. */
export function shortenPathSearches({ changed, changedParentTypes: events, doc }: Y.Transaction): void {
  if (changed.size < 2) return;
  events.forEach = (visit, self) => {
    Reflect.deleteProperty(events, "forEach");
    for (const event of events.get(doc.getMap("data") as never) ?? []) Object.defineProperty(event, "path", PATH);
    events.forEach(visit, self);
  };
}

/** The records of one transaction, parents first. `by` is null where nobody can tell. */
export function changesOf(
  events: Y.YEvent<Y.AbstractType<unknown>>[],
  by: string | null,
  local: boolean,
): Change[] {
  const changes: Change[] = [];
  for (const event of events) {
    const assigned = Assigned.find(event.transaction);
    if (assigned?.covers(event.target)) continue;
    const slots = assigned?.slotsOf(event.target);
    if (event.target instanceof Y.Map) keyChanges(event, by, local, changes, slots);
    else if (!slots) splices(event, by, local, changes);
    else {
      const at = { path: pathOf(event), by, local };
      for (const splice of assigned!.script ?? assignedSplices(event, slots)) changes.push({ type: "splice", ...at, ...splice });
    }
    // Yjs reports no change for the halves of a split surrogate pair.
    for (const index of event.target instanceof Y.Text ? halvesIn(event.target, event.transaction) : []) {
      for (const splice of removalAndInsertion({ index, removed: 1, inserted: "\ufffd" })) changes.push({ type: "splice", path: [...pathOf(event)], by, local, ...splice });
    }
  }
  return changes;
}

/** The fields of a "splice" change. */
export type ChangeSplice = { index: number; removed: number; inserted: unknown[] | string };

/** The splices of a list or text, as if the elements in `slots` had been replaced whole. */
function assignedSplices(event: Y.YEvent<any>, slots: Set<string>): ChangeSplice[] {
  const { target } = event;
  const runs: ChangeSplice[] = [];
  if (isText(target)) {
    const before = former(target, event, "\ufffc") as string;
    runs.push(spliceOf(before, units(target)));
  } else {
    const steps: ChangeSplice[] = [...stepsOf(target, event.transaction)];
    const indexOf = indexerOf(target);
    for (const id of Array.from(slots, idOfSlot)) {
      const item = itemAt(target.doc, id);
      if (!item || item.parent !== target || item.deleted || event.adds(item)) continue;
      const offset = id.clock - item.id.clock;
      steps.push({ index: indexOf(item) + offset, removed: 1, inserted: [item.content.getContent()[offset]] });
    }
    for (const { index, removed, inserted } of steps.sort((a, b) => a.index - b.index)) {
      let run = runs.at(-1);
      if (!run || run.index + run.inserted.length < index) runs.push((run = { index, removed: 0, inserted: [] }));
      run.removed += removed;
      for (const value of inserted) (run.inserted as unknown[]).push(plain(value));
    }
  }
  return runs.flatMap(removalAndInsertion);
}

/** Yjs reports a replacement as these two. */
export function removalAndInsertion({ index, removed, inserted }: ChangeSplice): ChangeSplice[] {
  return [...(removed > 0 ? [{ index, removed, inserted: [] }] : []), ...(inserted.length > 0 ? [{ index, removed: 0, inserted }] : [])];
}

function keyChanges(
  event: Y.YEvent<Y.AbstractType<unknown>>,
  by: string | null,
  local: boolean,
  into: Change[],
  assigned?: Set<string>,
): void {
  const target = event.target as unknown as Y.Map<unknown>;
  for (const key of (event as unknown as Y.YMapEvent<unknown>).keysChanged) {
    const inPlace = assigned?.has(key) && target.has(key) ? { action: "update", oldValue: target.get(key) } : undefined;
    const { action, oldValue } = event.keys.get(key) ?? inPlace ?? {};
    if (!action) continue;
    const at = { path: [...pathOf(event), key], by, local };
    if (action === "delete") into.push({ type: "delete", ...at, old: former(oldValue, event) });
    else if (action === "add") into.push({ type: "add", ...at, new: plain(target.get(key)) });
    else into.push({ type: "update", ...at, old: former(oldValue, event), new: plain(target.get(key)) });
  }
}

function splices(
  event: Y.YEvent<Y.AbstractType<unknown>>,
  by: string | null,
  local: boolean,
  into: Change[],
): void {
  const at = { path: [...pathOf(event)], by, local };
  let index = 0;
  for (const step of deltaOf(event)) {
    if (step.retain !== undefined) index += step.retain;
    const removed = step.delete ?? 0;
    const { insert } = step as { insert?: unknown };
    if (insert === undefined && removed === 0) continue;
    const inserted = Array.isArray(insert)
      ? insert.map(plain)
      : typeof insert === "string"
        ? insert
        : insert === undefined
          ? []
          : [plain(insert)];
    into.push({ type: "splice", ...at, index, removed, inserted });
    index += inserted.length;
  }
}

/** As `event.changes.delta`, which passes every item that the type has ever had. Formats, embeds and XML are left to that. */
function deltaOf(event: Y.YEvent<any>): { retain?: number; delete?: number; insert?: unknown[] | string }[] {
  const { target, transaction } = event;
  const isList = target instanceof Y.Array;
  if (!isList && !(isText(target) && target._hasFormatting === false)) return event.changes.delta;
  const delta: ReturnType<typeof deltaOf> = [];
  let end = 0;
  for (const { index, removed, inserted } of stepsOf(target, transaction)) {
    let last = delta.at(-1);
    if (!last || index > end || !(removed > 0 ? last.delete : last.insert)) delta.push((last = { retain: index - end }));
    if (removed > 0) last.delete = (last.delete ?? 0) + removed;
    else if (isList) for (const value of inserted) ((last.insert ??= []) as unknown[]).push(value);
    else if (typeof inserted === "string") last.insert = (last.insert ?? "") + inserted;
    else return event.changes.delta;
    end = index + inserted.length;
  }
  return delta;
}
