// Finds the place in a rebuilt document for a struct of an old one.
import * as Y from "yjs";
import { listIn } from "../base/maps.js";
import { idKey, placeOf } from "../document/insertions.js";
import type { Place } from "../document/insertions.js";
import { firstEndingAfter, itemAt } from "../document/updates.js";
import type { Ids } from "../document/updates.js";
import type { Translation } from "./translation.js";

export type Type = Y.AbstractType<unknown>;

/** Where an item goes: in `parent`, under `key` or else behind `left`. */
export interface Target {
  parent: Type;
  key: string | null;
  left: Y.ID | null;
}

export class Targets {
  /** The containers that stand for one of the old document's. */
  readonly rivals = new Set<Type>();
  /** The copies of rejected moves, which stand for their sources. Those are elsewhere, so they are no neighbours. */
  readonly returned = new Set<string>();
  /** The units whose place an undo's copy has taken. The copy leads to the same new unit, and is the neighbour. */
  readonly restored = new Set<string>();
  /** By client and in the order of their clocks: the targets of structs that the old document lacks. They may not be made. */
  private readonly known = new Map<number, { clock: number; len: number; target: Target }[]>();

  constructor(
    private readonly before: Y.Doc,
    private readonly doc: Y.Doc,
    private readonly ids: Translation,
  ) {}

  /** The target for the units of `struct` from `id` on, or null if its container is gone. `stored` is its recorded place. */
  of(struct: Y.Item, id: Y.ID, stored?: Place): Target | null {
    const old = itemAt(this.before, id);
    if (!old) {
      const target = this.byOrigins(struct, id, stored);
      if (target && id.clock === struct.id.clock) this.remember(struct, target);
      return target;
    }
    const { parent: holder, key } = placeOf(old);
    const parent = this.typeOf(holder);
    if (!parent) return null;
    if (key !== null) return entry(parent, key);
    // Most callers need only the container, and the search may pass all units that are still absent.
    const find = (): Y.ID | null => this.leftOf(struct, id, parent);
    return {
      parent,
      key,
      get left() {
        return find();
      },
    };
  }

  private leftOf(struct: Y.Item, id: Y.ID, parent: Type): Y.ID | null {
    // Both searches advance together, so that a long run of absent units on one side costs nothing.
    const [lefts, rights] = [this.search(id, "left", parent), this.search(id, "right", parent)];
    for (let left = lefts.next(); !left.done; left = lefts.next()) {
      // What was appended to the initial content follows all that the rival has.
      if (
        left.value &&
        this.rivals.has(parent) &&
        !struct.rightOrigin &&
        struct.origin &&
        this.ids.yields(struct.origin.client, struct.origin.clock)
      )
        break;
      if (left.value) return left.value;
      const right = rights.next().value;
      if (right) return this.beside(right, "left");
    }
    return struct.rightOrigin ? null : lastOf(parent);
  }

  /** The new ID of the nearest unit on one side of the old unit `id` that `parent` has. */
  nearest(id: Y.ID, side: "left" | "right", parent: Type): Y.ID | null {
    for (const found of this.search(id, side, parent)) if (found) return found;
    return null;
  }

  /** The unit next to `id`, in the new document. */
  beside(id: Y.ID, side: "left" | "right"): Y.ID | null {
    const item = itemAt(this.doc, id)!;
    if (side === "left")
      return id.clock > item.id.clock
        ? Y.createID(id.client, id.clock - 1)
        : (item.left?.lastId ?? null);
    return id.clock < item.lastId.clock
      ? Y.createID(id.client, id.clock + 1)
      : (item.right?.id ?? null);
  }

  /** The new item for an old unit. */
  item(old: Y.ID | null): Y.Item | null {
    const id = old && this.ids.find(old);
    return id && itemAt(this.doc, id);
  }

  /** The live type for the name of a root, or for the old ID of a type's item. */
  typeOf(parent: Place["parent"]): Type | null {
    if (typeof parent === "string") return this.doc.get(parent) as Type;
    const item = this.item(parent);
    return item && !item.deleted && item.content instanceof Y.ContentType
      ? (item.content.type as Type)
      : null;
  }

  /** Drops the targets for an edit that was taken back. */
  forget({ client, from, to }: Ids): void {
    const structs = this.known.get(client) ?? [];
    const first = firstEndingAfter(structs, from);
    structs.splice(first, firstEndingAfter(structs, to) - first);
  }

  /** Visits the old items on one side of `id`. Yields for each the new ID of its nearest unit in `parent`, or null. */
  private *search(
    id: Y.ID,
    side: "left" | "right",
    parent: Type,
  ): Generator<Y.ID | null, undefined> {
    const start = itemAt(this.before, id);
    for (let item = start; item; item = item[side]) {
      const from = item === start && side === "right" ? id.clock + 1 : item.id.clock;
      const to = item === start && side === "left" ? id.clock : item.id.clock + item.length;
      if (from === to) continue;
      const { client } = item.id;
      const runs = this.ids
        .runsIn({ client, clock: from, len: to - from })
        .filter(
          (run) =>
            itemAt(this.doc, run.to)!.parent === parent &&
            !this.returned.has(idKey({ client, clock: run.clock })) &&
            !(item.deleted && this.restored.has(idKey({ client, clock: run.clock }))),
        );
      const run = runs.at(side === "left" ? -1 : 0);
      yield run
        ? Y.createID(run.to.client, run.to.clock + (side === "left" ? run.len - 1 : 0))
        : null;
    }
  }

  private remember({ id: { client, clock }, length }: Y.Item, target: Target): void {
    const structs = listIn(this.known, client);
    const at = firstEndingAfter(structs, clock);
    structs.splice(at, structs[at]?.clock === clock ? 1 : 0, { clock, len: length, target });
  }

  /** The target behind a unit of a remembered struct: behind the nearest unit of that struct that is there. */
  private behind({ client, clock }: Y.ID): Target | undefined {
    const structs = this.known.get(client) ?? [];
    const struct = structs[firstEndingAfter(structs, clock)];
    if (!struct || struct.clock > clock) return undefined;
    const { target } = struct;
    const run = this.ids.runsIn({ client, clock: struct.clock, len: clock - struct.clock }).at(-1);
    return run && itemAt(this.doc, run.to)!.parent === target.parent
      ? { ...target, left: Y.createID(run.to.client, run.to.clock + run.len - 1) }
      : target;
  }

  /** For a struct that the old document lacks: another tab wrote it, or a later edit deleted its container. */
  private byOrigins(struct: Y.Item, id: Y.ID, stored?: Place): Target | null {
    const origin = id.clock > struct.id.clock ? Y.createID(id.client, id.clock - 1) : struct.origin;
    const [left, right] = [origin, struct.rightOrigin].map((old) =>
      old && !this.returned.has(idKey(old)) ? this.item(old) : null,
    );
    const earlier = origin && this.behind(origin);
    const neighbour = left ?? right;
    const { parent, key } = neighbour
      ? { parent: neighbour.parent as Type, key: neighbour.parentSub }
      : (earlier ?? this.containerOf(struct, origin, stored));
    if (!parent || parent._item?.deleted) return null;
    if (key !== null) return entry(parent, key);
    if (left) return { parent, key, left: this.ids.find(origin!) };
    if (right)
      return { parent, key, left: this.beside(this.ids.find(struct.rightOrigin!)!, "left") };
    return earlier ?? { parent, key, left: origin || !struct.rightOrigin ? lastOf(parent) : null };
  }

  /** Where a struct goes if the new document has neither neighbour, and its `origin` is not remembered. */
  private containerOf(
    struct: Y.Item,
    origin: Y.ID | null,
    stored?: Place,
  ): { parent: Type | null; key: string | null } {
    const { rightOrigin } = struct;
    const later = rightOrigin && this.behind(rightOrigin);
    if (later) return later;
    // An update names the parent only of a struct without origins.
    const place =
      origin || rightOrigin
        ? stored
        : { parent: struct.parent as Place["parent"], key: struct.parentSub };
    return { parent: this.typeOf(place?.parent ?? null), key: place?.key ?? null };
  }
}

function entry(parent: Type, key: string): Target {
  return { parent, key, left: parent._map.get(key)?.lastId ?? null };
}

function lastOf(list: Type): Y.ID | null {
  let last = list._start;
  while (last?.right) last = last.right;
  return last?.lastId ?? null;
}
