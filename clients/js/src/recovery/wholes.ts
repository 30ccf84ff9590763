// Keeps the edits of one assignment together when an update is divided. If the hub accepted only some
// of them, a value would be half assigned, and a moved element could be removed but not inserted.
import * as Y from "yjs";
import { itemAt } from "../updates.js";
import { idKey } from "./insertions.js";
import type { Part } from "./parts.js";

const noted = new WeakMap<Y.Doc, Map<string, Y.ID>>();

/** Notes that a view has assigned the container or text `type` by several edits. */
export function noteWhole({ doc, _item: item }: Pick<Y.AbstractType<unknown>, "doc" | "_item">): void {
  noted.set(doc!, (noted.get(doc!) ?? new Map()).set(idKey(item!.id), item!.id));
}

/** Removes and returns the IDs of the types that were noted so far. */
export function takeWholes(doc: Y.Doc): Y.ID[] {
  const ids = [...(noted.get(doc)?.values() ?? [])];
  noted.delete(doc);
  return ids;
}

export function mergeWholes(lists: (Y.ID[] | undefined)[]): Y.ID[] {
  return [...new Map(lists.flatMap((ids = []) => ids.map((id) => [idKey(id), id] as const))).values()];
}

/** Joins the parts that write inside the same one of `wholes`. `doc` has applied them. */
export function joinWholes(parts: Part[], wholes: Y.ID[], doc: Y.Doc): Part[] {
  if (wholes.length === 0) return parts;
  const keys = new Set(wholes.map(idKey));
  const labels = parts.map((part): unknown => outermost(part, keys, doc) ?? part);
  const byClient = groupBy([...parts.keys()], (at) => parts[at]!.head?.id.client);
  byClient.delete(undefined);

  // The clocks of a part have no gap, so it also takes the writes that its client made in between.
  const aliases = new Map<unknown, unknown>();
  const resolve = (label: unknown): unknown => (aliases.has(label) ? resolve(aliases.get(label)) : label);
  const positions = new Map<unknown, number>();
  for (const indexes of byClient.values()) {
    const last = new Map(indexes.map((at) => [labels[at], at]));
    let [end, current]: [number, unknown] = [-1, undefined];
    for (const at of indexes) {
      if (at > end) current = resolve(labels[at]);
      else if (resolve(labels[at]) !== current) aliases.set(resolve(labels[at]), current);
      end = Math.max(end, last.get(labels[at])!);
    }
  }
  // A hot key has a client of its own and can go anywhere. The writes of other clients keep their order.
  for (const indexes of [...byClient.values()].sort((a, b) => a.length - b.length)) for (const at of indexes) positions.set(resolve(labels[at]), at);

  const groups = [...groupBy([...parts.keys()], (at) => resolve(labels[at]))];
  const positionOf = ([label, indexes]: (typeof groups)[number]): number => positions.get(label) ?? indexes[0]!;
  return groups.sort((a, b) => positionOf(a) - positionOf(b)).map(([, indexes]) => joined(indexes.map((at) => parts[at]!)));
}

function joined(parts: Part[]): Part {
  return {
    head: parts.find(({ head }) => head)?.head ?? null,
    structs: parts.flatMap(({ structs }) => structs),
    deletes: parts.flatMap(({ deletes }) => deletes),
    hollow: parts.some(({ hollow }) => hollow),
  };
}

function outermost({ head, deletes: [deleted] }: Part, wholes: Set<string>, doc: Y.Doc): string | undefined {
  const id = head?.id ?? deleted;
  let found;
  for (let item = id && itemAt(doc, id); item; ) {
    item = (item.parent as Y.AbstractType<unknown>)._item;
    if (item && wholes.has(idKey(item.id))) found = idKey(item.id);
  }
  return found;
}

function groupBy<K>(indexes: number[], keyOf: (at: number) => K): Map<K, number[]> {
  const groups = new Map<K, number[]>();
  for (const at of indexes) (groups.get(keyOf(at)) ?? groups.set(keyOf(at), []).get(keyOf(at))!).push(at);
  return groups;
}
