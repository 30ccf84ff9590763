// Finds the moves of a document's local writes, from the copies and removals that those report.
// docs/internals/decisions/0098-declared-moves.md has the rules.
import * as Y from "yjs";
import { idKey, itemsIn } from "../document/insertions.js";
import type { Container } from "../document/json.js";
import { RecordsByKey } from "../document/record_keys.js";
import { contains, idsOf, inside, itemAt, rangeOf, unitAt } from "../document/updates.js";
import type { Units, Whole } from "../document/updates.js";

type Type = Y.AbstractType<unknown>;

/** A list element that an edit removes, and the copy of it that the same edit inserts. */
export interface Move {
  from: Y.ID;
  to: Y.ID;
}

/** What an edit says about its moves. */
export interface Declaration {
  moves: Move[];
  /** It has no further move. That matters only for a partial copy. */
  isComplete: boolean;
}

/**
 * The view of a record that was removed from a list.
 * @shortKeys
 */
export interface RemovedRecord {
  readonly target: object;
  readonly attached: boolean;
  readonly lastType: Container | null;
  elementIn(doc: Y.Doc): Y.ID | null;
}

/** One move for each chain of moves, from its first source to its last copy. */
export function joinChains(moves: Move[]): Move[] {
  const byCopy = new Map<string, Move>();
  for (const { from, to } of moves) {
    const earlier = byCopy.get(idKey(from));
    byCopy.delete(idKey(from));
    byCopy.set(idKey(to), { from: earlier?.from ?? from, to });
  }
  return [...byCopy.values()];
}

function unitsWithin(type: Type, units: Units[]): Units[] {
  for (const item of itemsIn(type)) {
    units.push(rangeOf(item));
    if (item.content instanceof Y.ContentType) unitsWithin(item.content.type as Type, units);
  }
  return units;
}

export class MoveLog {
  /** The source of each move, by its copy. Only a document with an undo history has them. */
  history: Map<string, Y.ID> | null = null;
  /** By their sources, in the order in which they were made. */
  private readonly copies = new Map<string, Move>();
  /** The records that were removed since the last update, with the elements that they were. */
  private removed = new RecordsByKey<RemovedRecord>();

  /** By such an element: all units in it. Yjs forgets their places at the end of the transaction. */
  private readonly contents = new Map<string, Units[]>();

  /** The values that `replace` has stored. Nothing in them is a copy. */
  private readonly replacements = new WeakSet<object>();

  constructor(private readonly doc: Y.Doc) {}

  copied(from: Y.ID, to: Y.ID): void {
    const key = idKey(from);
    if (!this.copies.has(key))
      this.copies.set(key, {
        from: Y.createID(from.client, from.clock),
        to: Y.createID(to.client, to.clock),
      });
  }

  noteReplacement(value: unknown): void {
    if (value instanceof Y.AbstractType && !value.doc) this.replacements.add(value);
  }

  noteRemoved(record: RemovedRecord): void {
    this.removed.add(record.target, record);
    const { lastType } = record;
    if (lastType?._item)
      this.contents.set(idKey(lastType._item.id), unitsWithin(lastType as Type, []));
  }

  /** The removed record that has the key of `given`. */
  removedRecord(given: object): RemovedRecord | undefined {
    const record = this.removed.find(given);
    return record?.attached ? undefined : record;
  }

  /** Whether the element `item` has a copy in its own list. */
  isReordered(item: Y.Item): boolean {
    const copy = this.copies.get(idKey(item.id));
    return copy !== undefined && itemAt(this.doc, copy.to)?.parent === item.parent;
  }

  /**
   * Removes the copies that `update` makes, and returns those whose source it deletes. Each is added to
   * `wholes`, with all that `update` deletes in its source, since a move must name that.
   */
  take(update: Uint8Array, wholes: Whole[] = []): Move[] {
    if (this.copies.size + this.contents.size === 0 && this.removed.isEmpty) return [];
    const [ids, { structs, ds }] = [idsOf(update), Y.decodeUpdate(update)];
    if (!this.removed.isEmpty)
      this.pairInserted(structs.filter((struct) => struct instanceof Y.Item));
    const moves = [];
    for (const [key, copy] of this.copies) {
      if (!contains(ids, copy.to)) continue;
      this.copies.delete(key);
      if (Y.isDeleted(ds, copy.from)) moves.push(copy);
    }
    for (const { from, to } of moves) {
      this.history?.set(idKey(to), from);
      wholes.push([unitAt(from), unitAt(to), ...inside(this.contents.get(idKey(from)) ?? [], ds)]);
    }
    this.contents.clear();
    return moves;
  }

  /** Drops the copies of a transaction that was rolled back, since its IDs are used again. */
  rolledBack(): void {
    for (const [key, { to }] of this.copies)
      if (to.clock >= Y.getState(this.doc.store, to.client)) this.copies.delete(key);
  }

  /** A record may have been inserted before it was removed. */
  private pairInserted(structs: Y.Item[]): void {
    const known = new Set(Array.from(this.copies.values(), ({ to }) => idKey(to)));
    const made = new Set(structs.map(({ id }) => idKey(id)));
    const isReplacing = (type: Type): boolean =>
      !!type._item &&
      made.has(idKey(type._item.id)) &&
      (this.replacements.has(type) || isReplacing(type._item.parent as Type));
    for (const { id, content } of structs) {
      const item =
        content instanceof Y.ContentType && !known.has(idKey(id)) ? itemAt(this.doc, id) : null;
      const record: unknown =
        item && !item.deleted && item.parentSub === null ? item.content.getContent()[0] : null;
      const source =
        record instanceof Y.Map
          ? this.removedRecord(Object.fromEntries(record))?.elementIn(this.doc)
          : null;
      if (source && !isReplacing(record as Type)) this.copied(source, id);
    }
    this.removed = new RecordsByKey();
  }
}
