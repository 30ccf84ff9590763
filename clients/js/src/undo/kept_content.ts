// Undoes the garbage collection of a rebuilt document, as far as the old one has kept the content for undo.
// docs/internals/decisions/0105-undo-across-rebuilds.md has the reasons.
import * as Y from "yjs";
import { itemAt, originAt, outside, rangeOf } from "../document/updates.js";
import type { Units } from "../document/updates.js";
import type { Run } from "../recovery/id_map.js";
import type { Succession } from "../recovery/succession.js";

type Type = Y.AbstractType<unknown>;
type Stored = Y.Item | Y.GC;

export const newId = (succession: Succession, old: Y.ID): Y.ID | null =>
  succession.runsIn({ ...old, len: 1 })[0]?.to ?? null;

/** The runs of those old units that have not yielded. */
export const ownRuns = (succession: Succession, old: Units[]): Run[] =>
  outside(old, succession.yielded).flatMap((units) => succession.runsIn(units));

/** Also links deleted units to their restored copies. The visible content and the clocks stay as they are. */
export function carryKeptContent(succession: Succession): void {
  succession.doc.transact((transaction) => new KeptContent(succession, transaction).carry());
}

function firstOf(last: Y.Item): Y.Item {
  while (last.left) last = last.left;
  return last;
}

class KeptContent {
  /** The deleted types to fill, by their old ones. */
  private readonly types = new Map<Type, Type>();

  constructor(
    private readonly succession: Succession,
    private readonly transaction: Y.Transaction,
  ) {}

  carry(): void {
    const isKept = (old: Stored): old is Y.Item =>
      old instanceof Y.Item &&
      (old.keep || (old.deleted && !(old.content instanceof Y.ContentDeleted)));
    const kept = [...this.succession.before.store.clients.values()].flatMap((structs) =>
      structs.filter(isKept),
    );
    for (const old of kept)
      for (const [target, clock] of this.structsFor(rangeOf(old)))
        if (target instanceof Y.Item) this.fill(target, old, clock);
    for (const [old, type] of this.types)
      for (const first of [old._start, ...Array.from(old._map.values(), firstOf)])
        this.fillList(first, type);
    for (const old of kept) if (old.redone) this.linkToCopy(old, old.redone);
  }

  /** The new structs for old units, each with its first old clock. Deleted ones are cut to fit. */
  private *structsFor(old: Units): Generator<[Stored, number]> {
    for (const { clock: first, len, to } of this.succession.runsIn(old)) {
      const [structs, end] = [this.succession.doc.store.clients.get(to.client)!, to.clock + len];
      for (let { clock } = to; clock < end;) {
        let at = Y.findIndexSS(structs, clock);
        if (this.cut(structs, at, clock)) ++at;
        this.cut(structs, at, end);
        const struct = structs[at]!;
        yield [struct, first + clock - to.clock];
        clock = struct.id.clock + struct.length;
      }
    }
  }

  /** Splits a deleted struct before `clock`, if that is inside it. */
  private cut(structs: Stored[], at: number, clock: number): boolean {
    const { id, length, deleted } = structs[at]!;
    const [offset, rest] = [clock - id.clock, Y.createID(id.client, clock)];
    if (!deleted || offset === 0 || offset >= length) return false;
    if (structs[at] instanceof Y.GC)
      structs.splice(at, 1, new Y.GC(id, offset), new Y.GC(rest, length - offset));
    else
      Y.iterateDeletedStructs(
        this.transaction,
        { clients: new Map([[id.client, [{ clock, len: length - offset }]]]) },
        () => {},
      );
    return true;
  }

  /** Gives `target` the content of `old` from `clock` on, if it is a tombstone. */
  private fill(target: Y.Item, old: Y.Item, clock: number): void {
    for (
      let item: Y.Item | null = target;
      old.keep && item && !item.keep;
      item = (item.parent as Type)._item
    )
      item.keep = true;
    if (target.content instanceof Y.ContentDeleted) {
      const whole = old.content.copy();
      const content = (target.content =
        clock > old.id.clock ? whole.splice(clock - old.id.clock) : whole);
      if (content.getLength() > target.length) content.splice(target.length);
      if (content instanceof Y.ContentType) content.integrate(this.transaction, target);
    }
    if (
      target.deleted &&
      target.content instanceof Y.ContentType &&
      old.content instanceof Y.ContentType
    )
      this.types.set(old.content.type, target.content.type);
  }

  /** Repeats a sequence, or the values of one key, from the old item `first` on. */
  private fillList(first: Y.Item | null, type: Type): void {
    let left: Y.Item | null = null;
    for (let old = first; old; old = old.right) {
      for (const [struct, clock] of this.structsFor(rangeOf(old))) {
        const item: Y.Item =
          struct instanceof Y.Item
            ? struct
            : this.tombstoneFor(struct, type, old.parentSub, left, originAt(old, clock));
        if (item.parent === type && item.parentSub === old.parentSub)
          this.fill((left = item), old, clock);
      }
    }
  }

  /** Replaces a GC struct by an item behind `left`. */
  private tombstoneFor(
    { id, length }: Y.GC,
    type: Type,
    key: string | null,
    left: Y.Item | null,
    oldOrigin: Y.ID | null,
  ): Y.Item {
    const last = key === null ? undefined : type._map.get(key);
    const right = left ? left.right : key === null ? type._start : last ? firstOf(last) : null;
    const item = new Y.Item(
      id,
      left,
      oldOrigin && newId(this.succession, oldOrigin),
      right,
      null,
      type,
      key,
      new Y.ContentDeleted(length),
    );
    item.markDeleted();
    // Its origin may differ from the one that was sent, so an encoded state must not have it.
    item.write = (encoder, offset) => new Y.GC(id, item.length).write(encoder, offset);
    if (left) left.right = item;
    else if (key === null) type._start = item;
    if (right) right.left = item;
    else if (key !== null) type._map.set(key, item);
    const structs = this.succession.doc.store.clients.get(id.client)!;
    return (structs[Y.findIndexSS(structs, id.clock)] = item);
  }

  private linkToCopy({ id, length }: Y.Item, copy: Y.ID): void {
    for (const { clock: first, len, to } of ownRuns(this.succession, [{ ...copy, len: length }])) {
      const start = id.clock + first - copy.clock;
      for (const [target, clock] of this.structsFor({ client: id.client, clock: start, len })) {
        const redone = Y.createID(to.client, to.clock + clock - start);
        // After a cancelled removal, the source stands for its copy.
        if (
          target instanceof Y.Item &&
          target.deleted &&
          !Y.compareIDs(target.id, redone) &&
          itemAt(this.succession.doc, redone)
        )
          target.redone = redone;
      }
    }
  }
}
