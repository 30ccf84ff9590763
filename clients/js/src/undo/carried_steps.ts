// Translates the steps of an undo history for a rebuilt document.
// docs/internals/decisions/0105-undo-across-rebuilds.md has the rules.
import * as Y from "yjs";
import { idKey, idsIn } from "../document/insertions.js";
import {
  deletionsFrom,
  inside,
  itemAt,
  originAt,
  outside,
  rangeOf,
  structsIn,
  unitsIn,
} from "../document/updates.js";
import type { Deletions, Units } from "../document/updates.js";
import { unitsWithin } from "../writing/shared_records.js";
import { WriteLog } from "../writing/write_log.js";
import type { Succession } from "../recovery/succession.js";
import { newId } from "./kept_content.js";

type Step = Y.UndoManager["undoStack"][number];

/** The steps of one stack without their rejected and yielded writes, and without those that have nothing left. Call `carryKeptContent` first. */
export function carriedSteps(steps: Step[], succession: Succession): Step[] {
  const carrier = new StepCarrier(succession);
  const carried = steps.map((step) => carrier.carry(step));
  return (carried.slice(carried.lastIndexOf(null) + 1) as Step[]).filter(
    ({ insertions, deletions }) => insertions.clients.size + deletions.clients.size > 0,
  );
}

const isRestorable = (item: Y.Item): boolean =>
  item.deleted && !(item.content instanceof Y.ContentDeleted);

/** Translates the steps of one stack, oldest first. */
class StepCarrier {
  /** By each old value that the new document lacks: what it would have replaced. */
  private readonly replaced = new Map<string, Units[]>();
  /** The new units whose deletion was rejected, and that were deleted after all. */
  private readonly spared: Deletions;

  constructor(private readonly succession: Succession) {
    this.spared = this.itemsFor(unitsIn(succession.undeleted), isRestorable);
  }

  /** Returns null if undoing the step would remove values without restoring the former ones. */
  carry(step: Step): Step | null {
    const { before, doc, undeleted, yielded } = this.succession;
    const stayed: Units[][] = [];
    for (const [item, id] of this.valuesIn(unitsIn(step.insertions))) {
      const [source, now] = [WriteLog.of(before).moves.history!.get(idKey(id)), this.idOf(id)];
      if (now && !Y.isDeleted(yielded, id)) {
        const from = this.madeSourceOf(id);
        if (from) WriteLog.of(doc).moves.history!.set(idKey(now), from);
        continue;
      }
      // A write that was not made has moved or replaced nothing.
      const origin = source ?? originAt(item, id.clock);
      const former =
        origin && Y.isDeleted(step.deletions, origin)
          ? inside(this.withContent(origin), step.deletions)
          : [];
      // A turn that moves a record twice makes only the second copy, but still deletes the source.
      if (now || !source || Y.isDeleted(undeleted, source)) stayed.push(former);
      // A member of a rejected copy stands for a value that the new document no longer knows.
      const isUnknown = item.parentSub !== null && Y.isDeleted(yielded, id);
      if (!now && !isUnknown) this.replaced.set(idKey(id), source ? [] : this.standingFor(former));
    }
    const deleted = this.standingFor(
      outside(outside(unitsIn(step.deletions), undeleted), deletionsFrom(stayed.flat())),
    );
    const insertions = this.itemsFor(outside(unitsIn(step.insertions), yielded), () => true);
    const named = this.itemsFor(deleted, isRestorable);
    const deletions = this.withLeftovers(named, [
      this.spared,
      this.itemsFor(stayed.flat(), isRestorable),
    ]);
    return insertions.clients.size > 0 && this.lacksValue(deleted)
      ? null
      : { ...step, insertions, deletions };
  }

  /** Adds the `spared` units inside the containers among `deleted`. The author no longer saw them, but they went with those. */
  private withLeftovers(deleted: Deletions, spared: Deletions[]): Deletions {
    if (spared.every(({ clients }) => clients.size === 0)) return deleted;
    const items = unitsIn(deleted).flatMap((units) => structsIn(this.succession.doc, units));
    const within = items.flatMap((item) => (item instanceof Y.Item ? unitsWithin(item) : []));
    const isOverwritten = (item: Y.Item | null): boolean =>
      item?.parentSub != null && item.right !== null;
    const leftovers = spared
      .flatMap((each) => inside(within, each))
      .filter((units) => !isOverwritten(itemAt(this.succession.doc, units)));
    return deletionsFrom([...unitsIn(deleted), ...leftovers]);
  }

  /** The new ID of an old unit, if it has an item. */
  private idOf(old: Y.ID): Y.ID | null {
    const id = newId(this.succession, old);
    return id && itemAt(this.succession.doc, id) && id;
  }

  /** The new ID of the nearest source of an old copy that has one. */
  private madeSourceOf(copy: Y.ID): Y.ID | null {
    const source = WriteLog.of(this.succession.before).moves.history!.get(idKey(copy));
    return source ? (this.idOf(source) ?? this.madeSourceOf(source)) : null;
  }

  /** Whether the new document has nothing for one of the old `values`, but has its container. */
  private lacksValue(values: Units[]): boolean {
    return this.valuesIn(values).some(([{ parent }, id]) => {
      const holder = (parent as Y.AbstractType<unknown>)._item;
      return !this.replaced.has(idKey(id)) && !this.idOf(id) && (!holder || this.idOf(holder.id));
    });
  }

  /** The members and list elements among old units. */
  private valuesIn(all: Units[]): [Y.Item, Y.ID][] {
    const isValue = (struct: unknown): struct is Y.Item =>
      struct instanceof Y.Item && (struct.parentSub !== null || struct.parent instanceof Y.Array);
    return all.flatMap((units) =>
      structsIn(this.succession.before, units)
        .filter(isValue)
        .flatMap((item) =>
          idsIn(overlapOf(rangeOf(item), units)).map((id): [Y.Item, Y.ID] => [item, id]),
        ),
    );
  }

  private withContent(old: Y.ID): Units[] {
    const item = itemAt(this.succession.before, old);
    return item ? [{ ...old, len: 1 }, ...unitsWithin(item)] : [];
  }

  /** What deleting these old units has deleted in effect. */
  private standingFor(units: Units[]): Units[] {
    const absent =
      this.replaced.size > 0
        ? this.valuesIn(units)
            .map(([, id]) => id)
            .filter((id) => this.replaced.has(idKey(id)))
        : [];
    return [
      ...outside(units, deletionsFrom(absent.map((id) => ({ ...id, len: 1 })))),
      ...absent.flatMap((id) => this.replaced.get(idKey(id))!),
    ];
  }

  /** The new items for old units, as far as they pass `counts`. */
  private itemsFor(old: Units[], counts: (item: Y.Item) => boolean): Deletions {
    const all = old
      .flatMap((units) => this.succession.runsIn(units))
      .map(({ to, len }) => ({ ...to, len }));
    return deletionsFrom(
      all.flatMap((units) =>
        structsIn(this.succession.doc, units).flatMap((struct) =>
          struct instanceof Y.Item && counts(struct) ? [overlapOf(rangeOf(struct), units)] : [],
        ),
      ),
    );
  }
}

function overlapOf(a: Units, b: Units): Units {
  const clock = Math.max(a.clock, b.clock);
  return { client: a.client, clock, len: Math.min(a.clock + a.len, b.clock + b.len) - clock };
}
