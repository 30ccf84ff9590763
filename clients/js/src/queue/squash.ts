// Merges updates that were never sent into one that does not grow with the number of overwrites.
import * as Y from "yjs";
import { inOrder, mergeUpdates, outside, rangeOf, updateOf } from "../document/updates.js";
import type { Struct } from "../document/updates.js";

/** Merges `updates`. Values that the result itself deletes lose their content, and their runs merge. */
export function squash(updates: Uint8Array[]): Uint8Array {
  const { structs, ds } = Y.decodeUpdate(mergeUpdates(updates));
  const kept = new Map<number, Struct[]>();
  const find = (id: unknown): Struct | undefined => {
    if (!(id instanceof Y.ID)) return undefined;
    const own = kept.get(id.client);
    return own && own[0]!.id.clock <= id.clock && id.clock < endOf(own.at(-1)!)
      ? own[Y.findIndexSS(own as Y.Item[], id.clock)]
      : undefined;
  };
  const emptied = (item: Y.Item): Struct => {
    const parent = find(item.parent);
    const inDeletedType =
      parent instanceof Y.GC ||
      isTombstone(parent) ||
      [item.origin, item.rightOrigin].some((id) => find(id) instanceof Y.GC);
    if (inDeletedType) return new Y.GC(item.id, item.length);
    item.content = new Y.ContentDeleted(item.length);
    return item;
  };

  for (const decoded of inOrder(structs)) {
    const struct =
      decoded instanceof Y.Item && outside([rangeOf(decoded)], ds).length === 0
        ? emptied(decoded)
        : decoded;
    const own = kept.get(struct.id.client);
    if (!own) kept.set(struct.id.client, [struct]);
    else if (!extend(own.at(-1)!, struct)) own.push(struct);
  }
  return updateOf([...kept.values()].flat(), ds);
}

const endOf = ({ id, length }: Struct): number => id.clock + length;

function isTombstone(struct: Struct | undefined): struct is Y.Item {
  return struct instanceof Y.Item && struct.content instanceof Y.ContentDeleted;
}

/** Adds `right` to `left` if both are empty and form one run. */
function extend(left: Struct, right: Struct): boolean {
  if (left instanceof Y.GC && right instanceof Y.GC) return left.mergeWith(right);
  if (!isTombstone(left) || !isTombstone(right)) return false;
  if (
    !Y.compareIDs(right.origin, left.lastId) ||
    !Y.compareIDs(right.rightOrigin, left.rightOrigin)
  )
    return false;
  left.length += right.length;
  left.content = new Y.ContentDeleted(left.length);
  return true;
}
