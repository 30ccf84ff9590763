// Change records: what happened to an object, in the words of the C++ API.
import * as Y from "yjs";
import { isText, spliceOf, units } from "./difference.js";
import { plain } from "./json.js";
import { liveItems, removedItems } from "./live_items.js";
import { Assigned, slotOf } from "./view/assigned.js";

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
      const at = { path: event.path, by, local };
      for (const splice of assigned!.script ?? assignedSplices(event, slots)) changes.push({ type: "splice", ...at, ...splice });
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
    let index = 0;
    for (let item: Y.Item | null = target._start; item; item = item.right) {
      const wasThere = !event.adds(item) && (!item.deleted || event.deletes(item));
      for (let at = 0; at < item.length && (wasThere || !item.deleted); ++at) {
        if (wasThere && !item.deleted && !slots.has(slotOf(Y.createID(item.id.client, item.id.clock + at)))) {
          ++index;
          continue;
        }
        const last = runs.at(-1);
        if (!last || last.index + last.inserted.length < index) runs.push({ index, removed: 0, inserted: [] });
        const run = runs.at(-1)!;
        if (wasThere) ++run.removed;
        if (!item.deleted) index = run.index + (run.inserted as unknown[]).push(plain(item.content.getContent()[at]));
      }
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
    const at = { path: [...event.path, key], by, local };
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
  const at = { path: [...event.path], by, local };
  let index = 0;
  for (const step of event.target instanceof Y.Array ? listDelta(event) : event.changes.delta) {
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

/** As `event.changes.delta`, which passes every item that the list has ever had. */
function listDelta(event: Y.YEvent<Y.AbstractType<unknown>>): { retain?: number; delete?: number; insert?: unknown[] }[] {
  const steps: ReturnType<typeof listDelta> = [];
  for (const item of liveItems(event.target, removedItems(event))) {
    const kind = item.deleted ? "delete" : event.adds(item) ? "insert" : "retain";
    if (!(kind in (steps.at(-1) ?? {}))) steps.push(kind === "insert" ? { insert: [] } : { [kind]: 0 });
    const step = steps.at(-1)!;
    if (kind === "insert") for (const value of item.content.getContent()) step.insert!.push(value);
    else step[kind]! += item.length;
  }
  return steps;
}
