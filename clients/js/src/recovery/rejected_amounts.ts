// Keeps the amounts of rejected edits out of a counter. A writer stores its part as a running total, so
// each later addition also contains a rejected amount, or one that a restore has undone.
import * as Y from "yjs";
import { valueIn } from "../base/maps.js";
import { isTotal } from "../document/counter_totals.js";
import { valueAt } from "../document/insertions.js";
import { documentOf } from "../document/updates.js";
import type { Deletions } from "../document/updates.js";
import { memberOf } from "../writing/tentative/rivals.js";
import type { Edit } from "../queue/edit.js";
import { DocumentPair } from "./document_pair.js";
import type { Type } from "./targets.js";

/**
 * One writer's member of one counter.
 * @shortKeys
 */
interface Part {
  /** Its total as the last edit has made it, and the sum of the rejected amounts in that. */
  total: number;
  rejected: number;
  /** That sum for each total so far, for an undo or a redo that restores one. */
  shares: Map<number, number>;
  /** The old ID of that total. */
  id?: Y.ID;
}

/** Sees the edits of one rebase in their order. */
export class RejectedAmounts {
  private readonly parts = new Map<Type, Map<string, Part>>();
  private readonly amounts = new Map<Edit, [Part, number][]>();

  /** From the old document to the state on which the edits were made. */
  private toBase?: DocumentPair;

  constructor(private readonly docs: DocumentPair) {}

  /** Subtracts the rejected amounts from the totals among `structs`, which are decoded from `edit`. Returns those totals. */
  correct(edit: Edit, structs: Y.Item[], deleted: Deletions): Y.Item[] {
    const isFirst = !this.amounts.has(edit);
    if (isFirst) this.amounts.set(edit, []);
    const totals = structs.filter((struct) => {
      const { content } = struct;
      const total: unknown = content instanceof Y.ContentAny && content.arr.at(-1);
      const target = typeof total === "number" ? this.docs.targetOf(struct, edit) : null;
      if (!target || !isTotal(target.key)) return false;
      const part = this.partAt(target.parent, target.key);
      if (isFirst) {
        const last = this.docs.ids.crossesRestore && this.lastOfHub(struct, edit, deleted);
        if (typeof last === "number") {
          part.rejected = last - Number(memberOf(target.parent, target.key) ?? 0);
          part.shares.set((part.total = last), part.rejected);
        }
        this.amounts.get(edit)!.push([part, (total as number) - part.total]);
        Object.assign(part, { total, id: struct.lastId });
        if (edit.isUndo) part.rejected = part.shares.get(part.total) ?? 0;
        part.shares.set(part.total, part.rejected);
      }
      struct.content = new Y.ContentAny(
        content.getContent().map((each: number) => each - part.rejected),
      );
      return true;
    });
    if (isFirst && deleted.clients.size > 0) this.restart(deleted);
    return totals;
  }

  /** The total that the hub had last, if `struct` is that or the first to overwrite it. */
  private lastOfHub(struct: Y.Item, edit: Edit, deleted: Deletions): unknown {
    const { before, ids, context } = this.docs;
    if (ids.isDropped(struct.lastId)) return struct.content.getContent().at(-1);
    this.toBase ??= new DocumentPair(before, null, { ...context, doc: documentOf(context.base) });
    const old = this.toBase.targetOf(struct, edit)?.left;
    return old && Y.isDeleted(deleted, old) && valueAt(this.toBase.doc, old);
  }

  /** An undo of a writer's first addition deletes its total, so the next one counts from zero. */
  private restart(deleted: Deletions): void {
    for (const parts of this.parts.values()) {
      for (const part of parts.values())
        if (part.id && Y.isDeleted(deleted, part.id)) part.total = part.rejected = 0;
    }
  }

  reject(edit: Edit): void {
    for (const [part, amount] of this.amounts.get(edit)?.splice(0) ?? [])
      part.shares.set(part.total, (part.rejected += amount));
  }

  private partAt(counter: Type, key: string): Part {
    const parts = valueIn(this.parts, counter, () => new Map());
    if (!parts.has(key))
      parts.set(key, {
        total: Number(memberOf(counter, key) ?? 0),
        rejected: 0,
        shares: new Map(),
      });
    return parts.get(key)!;
  }
}
