// Repeats the unacknowledged edits of an old document on the compacted one, unit by unit.
import * as Y from "yjs";
import { inOrder, itemAt, updateSince } from "../updates.js";
import type { Deletions } from "../updates.js";
import type { IdMap } from "./id_map.js";

type Type = Y.AbstractType<unknown>;

/** Where an item goes: in `parent`, under `key` or else behind `left`. */
interface Target {
  parent: Type;
  key: string | null;
  left: Y.ID | null;
}

export class Reapplier {
  /** `before` has applied every edit. `doc` has the hub's compacted state. */
  constructor(
    private readonly before: Y.Doc,
    private readonly doc: Y.Doc,
    private readonly ids: IdMap,
  ) {}

  /** Makes the parts of `update` that the new document lacks. Returns their update, or null for none. */
  reapply(update: Uint8Array): Uint8Array | null {
    const { structs, ds } = Y.decodeUpdate(update);
    const transaction = this.doc.transact((transaction) => {
      for (const struct of inOrder(structs)) if (struct instanceof Y.Item) this.insert(struct, transaction);
      this.delete(ds, transaction);
      return transaction;
    });
    return updateSince(this.doc, transaction.beforeState, transaction.deleteSet);
  }

  /** Whether some of these old units are live in the old document and absent from the new one. */
  isLost({ client, clock }: Y.ID, length: number): boolean {
    for (let at = clock; at < clock + length; ++at) {
      const id = Y.createID(client, at);
      if (itemAt(this.before, id)?.deleted === false && !this.find(id)) return true;
    }
    return false;
  }

  private insert(struct: Y.Item, transaction: Y.Transaction): void {
    if (struct.content instanceof Y.ContentDeleted) return;
    const { store } = this.doc;
    const { client, clock } = struct.id;
    const end = this.ids.end(client);
    const zero = this.ids.find(Y.createID(client, end))!;
    const state = Y.getState(store, zero.client);
    // The hub, or another tab, may have the first units.
    const offset = Math.max(0, end + state - clock);
    if (offset >= struct.length) return;
    const target = this.targetOf(struct, Y.createID(client, clock + offset));
    if (!target) return;

    const id = Y.createID(zero.client, clock + offset - end);
    if (id.clock > state) new Y.GC(Y.createID(id.client, state), id.clock - state).integrate(transaction, 0);
    const { parent, key, left } = target;
    const right = key === null ? this.rightOf(left, parent) : null;
    const item = new Y.Item(id, null, left, null, right, parent, key, offset > 0 ? struct.content.splice(offset) : struct.content);
    item.getMissing(transaction, store); // finds the neighbours by their IDs
    item.integrate(transaction, 0);
  }

  /** The place for the units of `struct` from `id` on, or null if they are not to be made. */
  private targetOf(struct: Y.Item, id: Y.ID): Target | null {
    const old = itemAt(this.before, id);
    if (!old) return this.targetInDeletedType(struct);
    const oldParent = old.parent as Type;
    const parent = this.typeOf(oldParent._item?.id ?? Y.findRootTypeKey(oldParent));
    if (!parent) return null;
    const key = old.parentSub;
    if (key === null) return { parent, key, left: this.nearestLeft(old, id.clock, parent) };
    // Setting a key displaces its value at the hub, so the key's last value here must be one that is still to come.
    const last = oldParent._map.get(key)!;
    const comes = last.deleted ? oldParent._item?.deleted : last.lastId.clock >= this.ids.end(last.id.client) && !this.find(last.lastId);
    return comes ? entry(parent, key) : null;
  }

  /** A later edit has deleted the type around `struct`. Until then a schema may require its content. */
  private targetInDeletedType({ origin, rightOrigin, parent, parentSub }: Y.Item): Target | null {
    if (!origin && !rightOrigin) {
      const type = this.typeOf(parent as Y.ID | string);
      return type && (parentSub === null ? { parent: type, key: null, left: null } : entry(type, parentSub));
    }
    const neighbour = this.find(origin ?? rightOrigin!);
    const type = neighbour?.parent as Type | undefined;
    if (!type || type._item?.deleted) return null;
    if (neighbour!.parentSub !== null) return entry(type, neighbour!.parentSub);
    return { parent: type, key: null, left: origin && this.ids.find(origin) };
  }

  /** The new ID of the nearest unit to the left of `clock` in `old` that the new list has. */
  private nearestLeft(old: Y.Item, clock: number, list: Type): Y.ID | null {
    for (let item: Y.Item | null = old; item; item = item.left) {
      const { id, length } = item;
      const last = Y.createID(id.client, (item === old ? clock : id.clock + length) - 1);
      for (const { len, to } of this.ids.runsIn(id.client, id.clock, last.clock + 1).reverse()) {
        for (let end = Math.min(to.clock + len, Y.getState(this.doc.store, to.client)); end > to.clock; ) {
          const unit = Y.createID(to.client, end - 1);
          const found = Y.getItem(this.doc.store, unit); // or a GC struct
          if (found.parent === list) return unit;
          end = found.id.clock;
        }
      }
    }
    return null;
  }

  private rightOf(left: Y.ID | null, list: Type): Y.ID | null {
    if (!left) return list._start?.id ?? null;
    const item = itemAt(this.doc, left)!;
    return left.clock < item.lastId.clock ? Y.createID(left.client, left.clock + 1) : (item.right?.id ?? null);
  }

  private delete(deletions: Deletions, transaction: Y.Transaction): void {
    for (const [client, ranges] of deletions.clients) {
      for (const { len, to } of ranges.flatMap(({ clock, len }) => this.ids.runsIn(client, clock, clock + len))) {
        const known = Math.min(len, Y.getState(this.doc.store, to.client) - to.clock);
        if (known <= 0) continue;
        // This splits the range off its items.
        Y.iterateDeletedStructs(transaction, { clients: new Map([[to.client, [{ clock: to.clock, len: known }]]]) }, (struct) => {
          if (struct instanceof Y.Item) struct.delete(transaction);
        });
      }
    }
  }

  private find(old: Y.ID): Y.Item | null {
    const id = this.ids.find(old);
    return id && itemAt(this.doc, id);
  }

  /** The live type for the name of a root, or for the old ID of a type's item. */
  private typeOf(parent: Y.ID | string): Type | null {
    if (typeof parent === "string") return this.doc.get(parent) as Type;
    const item = this.find(parent);
    return item && !item.deleted && item.content instanceof Y.ContentType ? (item.content.type as Type) : null;
  }
}

function entry(parent: Type, key: string): Target {
  return { parent, key, left: parent._map.get(key)?.lastId ?? null };
}
