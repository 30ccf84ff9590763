// Makes the undo of a step move its records back, with other users' later edits. Yjs restores each source as
// it was, and deletes its copy. This then repeats in the restored record what has changed in the copy since.
import * as Y from "yjs";
import { idKey } from "../document/insertions.js";
import { openTransaction } from "../document/transactions.js";
import {
  deleteUnits,
  deletionsFrom,
  inside,
  itemAt,
  outside,
  rangeOf,
  unitAt,
  unitsIn,
} from "../document/updates.js";
import type { Deletions, Units } from "../document/updates.js";
import { joinChains } from "../writing/move_log.js";
import type { Move } from "../writing/move_log.js";
import { latestCopy } from "../writing/restorations.js";
import { WriteLog } from "../writing/write_log.js";

type Type = Y.AbstractType<unknown>;
type Step = Y.UndoManager["undoStack"][number];

/** A member that has changed since the step, or the whole record if there are no keys. Without a value, it was removed. */
interface LaterChange {
  keys: string[];
  value?: unknown;
}

const typeIn = (item: Y.Item | null): Type | null =>
  item && !item.deleted && item.content instanceof Y.ContentType
    ? (item.content.type as Type)
    : null;
const lengthOf = (units: Units[]): number => units.reduce((sum, { len }) => sum + len, 0);
const copyOf = (value: unknown): unknown =>
  value instanceof Y.AbstractType ? value.clone() : value;

/** For one step, inside the transaction that undoes it. */
export class MovesBack {
  /** The moves that cannot be undone, because another user has removed their copy or their old list. */
  readonly stuck: Move[] = [];
  private readonly spared = new Set<string>();
  /** The step's insertions, and the units that stand for them. */
  private readonly own: Deletions;
  private readonly records: { source: Y.ID; copy: Y.ID; repeat: (restored: Type) => void }[] = [];

  constructor(
    private readonly doc: Y.Doc,
    private readonly step: Step,
  ) {
    const { insertions, deletions } = step;
    const history = WriteLog.of(doc).moves.history!;
    const inserted = history.size > 0 ? unitsIn(insertions) : [];
    const ids = inserted.flatMap(({ client, clock, len }) =>
      Array.from({ length: len }, (_, at) => Y.createID(client, clock + at)),
    );
    const moves = ids.flatMap((to) => {
      const from = history.get(idKey(to));
      return from && Y.isDeleted(deletions, from) ? [{ from, to }] : [];
    });
    this.own = deletionsFrom(
      moves.length > 0
        ? [...inserted, ...ids.map((id) => ({ ...latestCopy(this.doc, id), len: 1 }))]
        : [],
    );
    for (const move of joinChains(moves)) {
      // The step has also created the record, or has removed it in the end.
      if (!Y.isDeleted(insertions, move.from) && !Y.isDeleted(deletions, move.to))
        this.prepare(move);
    }
  }

  /** Whether `item` is inside a copy that cannot go back. */
  spares(item: Y.Item): boolean {
    for (let at: Y.Item | null = item; at && this.spared.size > 0; at = (at.parent as Type)._item)
      if (this.spared.has(idKey(at.id))) return true;
    return false;
  }

  /** Call it once the step is undone. */
  finish(): void {
    const { doc } = this;
    for (const { source, copy, repeat } of this.records.splice(0)) {
      const id = latestCopy(this.doc, source);
      const restored = itemAt(doc, id);
      if (!restored || restored.deleted) continue;
      if (typeIn(restored)) repeat(typeIn(restored)!);
      deleteUnits(openTransaction(doc)!, [unitAt(copy)]);
      WriteLog.of(doc).moves.copied(copy, id);
    }
  }

  private prepare(move: Move): void {
    const copy = latestCopy(this.doc, move.to);
    const item = itemAt(this.doc, copy);
    if (!item || item.deleted || !this.canRestore(itemAt(this.doc, move.from))) {
      this.stuck.push(move);
      return void this.spared.add(idKey(copy));
    }
    const type = typeIn(item);
    const changes = type instanceof Y.Map ? this.changesIn(type, []) : [];
    const refill =
      type && !(type instanceof Y.Map) && this.hasLaterChange(type) ? refilling(type) : null;
    this.records.push({
      source: move.from,
      copy,
      repeat: (restored) =>
        refill
          ? refill(restored)
          : changes.forEach((change) => repeat(change, restored as unknown as Y.Map<unknown>)),
    });
  }

  private canRestore(source: Y.Item | null): boolean {
    if (!source || source.content instanceof Y.ContentDeleted) return false;
    const list = (source.parent as Type)._item;
    return (
      !list ||
      itemAt(this.doc, latestCopy(this.doc, list.id))?.deleted === false ||
      (Y.isDeleted(this.step.deletions, list.id) && this.canRestore(list))
    );
  }

  private hasLaterChange(type: Type): boolean {
    const hasChanged = (item: Y.Item): boolean => {
      const units = [rangeOf(item)];
      if (item.deleted)
        return (
          !item.redone &&
          lengthOf(inside(units, this.own)) > lengthOf(inside(units, this.step.deletions))
        );
      return (
        outside(units, this.own).length > 0 ||
        (typeIn(item) !== null && this.hasLaterChange(typeIn(item)!))
      );
    };
    for (let item = type._start; item; item = item.right) if (hasChanged(item)) return true;
    return [...type._map.values()].some(hasChanged);
  }

  private changesIn(map: Y.Map<unknown>, path: string[]): LaterChange[] {
    return [...map._map].flatMap(([key, item]): LaterChange[] => {
      const [keys, inner] = [[...path, key], typeIn(item)];
      if (item.deleted) return Y.isDeleted(this.step.deletions, item.lastId) ? [] : [{ keys }];
      const isOwn = Y.isDeleted(this.own, item.lastId);
      if (isOwn && inner instanceof Y.Map) return this.changesIn(inner, keys);
      return !isOwn || (inner && this.hasLaterChange(inner))
        ? [{ keys, value: copyOf(map.get(key)) }]
        : [];
    });
  }
}

function repeat(change: LaterChange, map: Y.Map<unknown>): void {
  for (const key of change.keys.slice(0, -1)) {
    const inner = map.get(key);
    if (!(inner instanceof Y.Map) && !("value" in change)) return;
    map = inner instanceof Y.Map ? inner : map.set(key, new Y.Map());
  }
  if ("value" in change) map.set(change.keys.at(-1)!, change.value);
  else map.delete(change.keys.at(-1)!);
}

/** Returns the function that gives a text, list or XML node the content that `type` has now. */
function refilling(type: Type): (restored: Type) => void {
  const isText = type instanceof Y.Text;
  const content = isText
    ? (type.toDelta() as { insert: unknown }[]).map((op) => ({ ...op, insert: copyOf(op.insert) }))
    : (type as unknown as Y.Array<unknown>).toArray().map(copyOf);
  return (restored) => {
    const list = restored as unknown as Y.Array<unknown>;
    list.delete(0, list.length);
    if (isText) (restored as unknown as Y.Text).applyDelta(content);
    else list.insert(0, content);
  };
}
