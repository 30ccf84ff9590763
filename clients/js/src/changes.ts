// Change records: what happened to an object, in the words of the C++ API.
import * as Y from "yjs";
import { plain } from "./json.js";

export type Path = (string | number)[];

/**
 * Why a copy was made anew: without a refused write, as the object that has its URL now, or after a
 * compaction. Others' changes that came meanwhile are told with it.
 */
export type Cause = "refused" | "recreated" | "compacted";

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
function former(value: unknown, event: Y.YEvent<any>): unknown {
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
  const inside = items.filter((item) => typeof item === "string").join("");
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
    if (event.target instanceof Y.Map) keyChanges(event, by, local, changes);
    else splices(event, by, local, changes);
  }
  return changes;
}

function keyChanges(
  event: Y.YEvent<Y.AbstractType<unknown>>,
  by: string | null,
  local: boolean,
  into: Change[],
): void {
  const target = event.target as unknown as Y.Map<unknown>;
  for (const [key, { action, oldValue }] of event.changes.keys) {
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
  for (const step of event.changes.delta) {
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
