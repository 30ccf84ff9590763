// Makes local edits again on a rebuilt document, where they depended on something that it lacks.
// docs/internals/decisions/0031-edits-after-a-rejection.md explains when that happens.
import { equalityDeep } from "lib0/function";
import * as Y from "yjs";
import { hash } from "../incarnation.js";
import { plain } from "../json.js";
import { addIds, contains, idsOf, itemAt, updateSince } from "../updates.js";
import type { Ids } from "../updates.js";
import { elementIds } from "../view/list_changes.js";
import { deletionsOf, hasContent, idKey, insertionsOf, placeKey, unitsOf } from "./insertions.js";
import type { Insertion } from "./insertions.js";
import { writesOf } from "./writes.js";
import type { Write } from "./writes.js";

export interface RebaseOptions {
  /** The edit may take the place of a value that is missing from the new document. */
  mayOverwrite: boolean;
  /** The hub has not seen the edit, so its deletions are still to be made. */
  unsent: boolean;
}

export class Rebase {
  /** The writes that could not be made again. */
  readonly lost: Write[] = [];

  private readonly translations = new Map<string, Y.ID>();
  /** The next ID for the items of each old client. */
  private readonly next = new Map<number, Y.ID>();
  /** The IDs of rejected and lost content. */
  private readonly missing: Ids[] = [];
  /** By rejected value: the values that it replaced, which are back in the new document. */
  private readonly replaced = new Map<string, Y.ID[]>();

  /** `before` has applied every edit. `doc` is the new document. */
  constructor(
    private readonly before: Y.Doc,
    private readonly doc: Y.Doc,
  ) {}

  /** The ID in the new document of what had `id` in the old one. */
  readonly translate = (id: Y.ID): Y.ID => (this.translations.size > 0 && this.translations.get(idKey(id))) || id;

  noteRejected(update: Uint8Array): void {
    const ids = idsOf(update);
    this.missing.push(...ids);
    const deletions = deletionsOf(update, this.before).filter(({ id }) => !contains(ids, id));
    if (deletions.length === 0) return;
    for (const insertion of insertionsOf(update, this.before)) {
      const originals = deletions.filter((deletion) => placeKey(deletion) === placeKey(insertion)).map(({ id }) => id);
      if (originals.length > 0) for (const id of unitsOf(insertion.struct)) this.replaced.set(idKey(id), originals);
    }
  }

  /** Pairs the content of `ours` with that of `theirs`: members by key, elements by value. */
  match(ours: unknown, theirs: unknown): void {
    if (ours instanceof Y.Map && theirs instanceof Y.Map) {
      for (const [key, value] of ours) {
        if (!theirs.has(key) || (value instanceof Y.AbstractType && value.constructor !== theirs.get(key)?.constructor)) continue;
        this.translations.set(idKey(ours._map.get(key)!.lastId), theirs._map.get(key)!.lastId);
        this.match(value, theirs.get(key));
      }
    } else if (ours instanceof Y.Array && theirs instanceof Y.Array) {
      const [ids, theirIds, values] = [elementIds(ours), elementIds(theirs), theirs.toArray()];
      const unmatched = new Map(values.map((value, at) => [at, plain(value)]));
      ours.forEach((value, index) => {
        const json = plain(value);
        for (const [at, other] of unmatched) {
          if (!equalityDeep(json, other)) continue;
          unmatched.delete(at);
          this.translations.set(idKey(ids[index]!), theirIds[at]!);
          return this.match(value, values[at]);
        }
      });
    }
  }

  /** Makes the parts of `update` that the new document lacks. Returns their update, or null for none. */
  reapply(update: Uint8Array, { mayOverwrite, unsent }: RebaseOptions): Uint8Array | null {
    const deletions = deletionsOf(update, this.before);
    const overwriting = new Set(deletions.filter(({ id }) => this.replaced.has(idKey(id))).map(placeKey));
    const overwrites = (insertion: Insertion): boolean => {
      const { key, struct } = insertion;
      return key === null ? overwriting.has(placeKey(insertion)) : struct.origin !== null && !this.find(struct.origin);
    };
    const failed = new Set<string>();
    const transaction = this.doc.transact((transaction) => {
      for (const insertion of this.absent(update)) {
        const parent = this.typeOf(insertion.parent);
        if (parent && (mayOverwrite || !overwrites(insertion))) this.insert(insertion, parent, transaction);
        else if (parent || this.isMissing(insertion.parent)) this.giveUp(insertion, failed);
      }
      if (failed.size > 0) return transaction;
      for (const { id } of deletions) {
        const originals = mayOverwrite ? (this.replaced.get(idKey(id)) ?? []) : [];
        for (const target of unsent || this.translate(id) !== id ? [id, ...originals] : originals) this.delete(target, transaction);
      }
      return transaction;
    });
    this.report(update, failed);
    return updateSince(this.doc, transaction.beforeState, transaction.deleteSet);
  }

  /** Reports the parts of `update` that the new document lacks, without making them. */
  abandon(update: Uint8Array): void {
    const failed = new Set<string>();
    for (const insertion of this.absent(update)) {
      if (this.typeOf(insertion.parent) || this.isMissing(insertion.parent)) this.giveUp(insertion, failed);
    }
    this.report(update, failed);
  }

  private absent(update: Uint8Array): Insertion[] {
    return insertionsOf(update, this.before).filter((insertion) => hasContent(insertion) && !this.find(insertion.struct.lastId));
  }

  private giveUp({ struct }: Insertion, failed: Set<string>): void {
    failed.add(idKey(struct.id));
    addIds(this.missing, struct);
  }

  private report(update: Uint8Array, failed: Set<string>): void {
    if (failed.size === 0) return;
    const deleted = (id: Y.ID): boolean => this.find(id)?.deleted === false;
    for (const write of writesOf(update, this.before, { inserted: (id) => failed.has(idKey(id)), deleted })) this.lost.push(write);
  }

  private find(id: Y.ID): Y.Item | null {
    return itemAt(this.doc, this.translate(id));
  }

  private typeOf(parent: Insertion["parent"]): Y.AbstractType<unknown> | null {
    if (typeof parent === "string") return this.doc.get(parent) as Y.AbstractType<unknown>;
    const item = parent && this.find(parent);
    return item && !item.deleted && item.content instanceof Y.ContentType ? item.content.type : null;
  }

  /** Whether a parent never reached the hub. One that was merely deleted takes its content along. */
  private isMissing(parent: Insertion["parent"]): boolean {
    if (!(parent instanceof Y.ID)) return false;
    const { client, clock } = this.translate(parent);
    return contains(this.missing, parent) || clock >= Y.getState(this.doc.store, client);
  }

  private insert({ struct, key }: Insertion, parent: Y.AbstractType<unknown>, transaction: Y.Transaction): void {
    // The new IDs follow from the old ones, so tabs that reapply the same edit make it only once.
    const id = this.next.get(struct.id.client) ?? Y.createID(hash(idKey(struct.id)), 0);
    this.next.set(struct.id.client, Y.createID(id.client, id.clock + struct.length));
    if (id.clock >= Y.getState(this.doc.store, id.client)) {
      const [left, right] = key === null ? this.neighbours(struct, parent) : [parent._map.get(key)?.lastId ?? null, null];
      const item = new Y.Item(id, null, left, null, right, parent, key, struct.content);
      item.getMissing(transaction, this.doc.store); // finds the neighbours by their IDs
      item.integrate(transaction, 0);
      parent._searchMarker?.splice(0);
    }
    unitsOf(struct).forEach((old, at) => this.translations.set(idKey(old), Y.createID(id.client, id.clock + at)));
  }

  /** An element goes behind the nearest of its left neighbours that the new list has. */
  private neighbours(struct: Y.Item, list: Y.AbstractType<unknown>): [Y.ID | null, Y.ID | null] {
    for (let old = this.leftOf(struct.id); old; old = this.leftOf(old)) {
      const [left, item] = [this.translate(old), this.find(old)];
      if (item?.parent !== list) continue;
      return [left, left.clock < item.lastId.clock ? Y.createID(left.client, left.clock + 1) : (item.right?.id ?? null)];
    }
    if (struct.rightOrigin) return [null, list._start?.id ?? null];
    let last = list._start;
    while (last?.right) last = last.right;
    return [last?.lastId ?? null, null];
  }

  private leftOf(id: Y.ID): Y.ID | null {
    const item = itemAt(this.before, id);
    return item && id.clock > item.id.clock ? Y.createID(id.client, id.clock - 1) : (item?.left?.lastId ?? null);
  }

  private delete(old: Y.ID, transaction: Y.Transaction): void {
    if (this.find(old)?.deleted !== false) return;
    const { client, clock } = this.translate(old);
    // This splits the unit off its item.
    Y.iterateDeletedStructs(transaction, { clients: new Map([[client, [{ clock, len: 1 }]]]) }, (struct) => {
      const item = struct as Y.Item;
      item.delete(transaction);
      (item.parent as Y.AbstractType<unknown>)._searchMarker?.splice(0);
    });
  }
}
