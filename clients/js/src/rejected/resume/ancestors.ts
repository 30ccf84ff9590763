// The types between a root and the types that rejected edits have changed. They are the same in all
// versions, so a timeline integrates only the items on the way, and reads their siblings from the local document.
import * as Y from "yjs";
import { valueIn } from "../../base/maps.js";
import { placeOf, valueAt } from "../../document/insertions.js";
import { itemAt } from "../../document/updates.js";
import type { Type } from "../../document/version.js";

export class Ancestors {
  /** For each unchanged ancestor, its items that lead to a changed type. */
  private readonly holders = new Map<Type, Set<Y.Item>>();

  constructor(changed: ReadonlySet<Type>) {
    for (let type of changed) {
      for (; type.parent && !changed.has(type.parent); type = type.parent) {
        valueIn(this.holders, type.parent, () => new Set()).add(type._item!);
      }
    }
  }

  has(type: Type): boolean {
    return this.holders.has(type);
  }

  /** The items on the way, with empty types and without neighbours. */
  copies(): Y.Item[] {
    const items = [...this.holders.values()].flatMap((each) => [...each]);
    return items.map(
      (item) =>
        new Y.Item(
          item.id,
          null,
          null,
          null,
          null,
          placeOf(item).parent as Y.ID,
          item.parentSub,
          item.content.copy(),
        ),
    );
  }

  /** Completes the ancestors in `doc`, which has integrated the `copies`. It must not be changed afterwards, since its store lacks the siblings. */
  addSiblings(doc: Y.Doc): void {
    for (const [type, holders] of this.holders) {
      const copy = (
        type._item ? valueAt(doc, type._item.id) : doc.get(Y.findRootTypeKey(type))
      ) as Type;
      copy._map = new Map(type._map);
      for (const { id, parentSub, right } of holders)
        if (parentSub !== null && !right) copy._map.set(parentSub, itemAt(doc, id)!);
      let left: Y.Item | null = null;
      for (let item = type._start; item; item = item.right) {
        const isHolder = holders.has(item);
        if (item.deleted && !isHolder) continue;
        const next = isHolder
          ? itemAt(doc, item.id)!
          : new Y.Item(item.id, null, null, null, null, type, null, item.content);
        [next.left, next.right] = [left, null];
        if (left) left.right = next;
        else copy._start = next;
        left = next;
      }
    }
  }
}
