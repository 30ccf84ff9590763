// Compares the moves of a queued edit with their sources in a rebuilt document.
import { equalityDeep } from "lib0/function";
import * as Y from "yjs";
import { idKey, idsIn, insertionsOf, itemsIn, unitsOf } from "../document/insertions.js";
import type { Insertion } from "../document/insertions.js";
import {
  deletionsFrom,
  inside,
  itemAt,
  outside,
  rangeOf,
  structsIn,
  unitAt,
  unitsIn,
} from "../document/updates.js";
import type { Deletions } from "../document/updates.js";
import type { Move } from "../writing/move_log.js";
import type { Edit } from "../queue/edit.js";
import type { Translation } from "./translation.js";

type Type = Y.AbstractType<unknown>;

/** An element or character. `value` is missing if it is deleted, and null for a shared type. */
interface Unit {
  id: Y.ID;
  value?: unknown;
}

const typeIn = (item: Y.Item | null): Type | null =>
  item && !item.deleted && item.content instanceof Y.ContentType
    ? (item.content.type as Type)
    : null;

function valuesOf(item: Y.Item): Unit[] {
  const values = item.content instanceof Y.ContentType ? [null] : item.content.getContent();
  return unitsOf(item).map((id, at) =>
    item.content instanceof Y.ContentDeleted ? { id } : { id, value: values[at] },
  );
}

/** The first units of `all` that `some` can stand for in order, for as many of them as fit. */
function earliestPlaces(some: Unit[], all: Unit[]): Unit[] {
  const places: Unit[] = [];
  for (const unit of all) {
    const next = some[places.length];
    if (next && (!("value" in next) || equalityDeep(next.value, unit.value))) places.push(unit);
  }
  return places;
}

/** The containers among the `structs` of `edit` that are no part of a copy. Moving a source that `isUnmade`, or the edit's own, makes none. */
export function newContainers(
  { update, declared }: Edit,
  structs: Y.Item[],
  doc: Y.Doc,
  isUnmade: (source: Y.ID) => boolean,
): Y.Item[] {
  const own = deletionsFrom(declared?.moves.length ? structs.map(rangeOf) : []);
  const copied = new Set<string>();
  for (const { from, to } of declared?.moves ?? [])
    if (copied.has(idKey(from)) || !(isUnmade(from) || Y.isDeleted(own, from)))
      copied.add(idKey(to));
  for (const { struct, parent } of copied.size > 0 ? insertionsOf(update, doc) : [])
    if (parent instanceof Y.ID && copied.has(idKey(parent))) copied.add(idKey(struct.id));
  return structs.filter(
    ({ id, content }) => content instanceof Y.ContentType && !copied.has(idKey(id)),
  );
}

export class Sources {
  private readonly structs: Y.Item[];
  private readonly deleted: Deletions;
  /** The units of the new document that the mover had, and deleted. */
  private readonly had: Deletions;

  /** `before` has applied `update`, and `ids` leads from there to `doc`. */
  constructor(
    private readonly update: Uint8Array,
    private readonly moves: Move[],
    private readonly before: Y.Doc,
    private readonly doc: Y.Doc,
    private readonly ids: Translation,
  ) {
    const { structs, ds } = Y.decodeUpdate(update);
    this.structs = structs.filter((struct) => struct instanceof Y.Item);
    this.deleted = ds;
    this.had = deletionsFrom(
      unitsIn(ds)
        .flatMap((units) => ids.runsIn(units))
        .map(({ to, len }) => ({ ...to, len })),
    );
  }

  /** Whether the hub lacks the moves, and a source is gone or has changes that the mover lacked. */
  get isOutdated(): boolean {
    const { ids } = this;
    if (
      !this.moves.some(
        ({ to }) => to.clock >= ids.end(to.client) && !ids.isDropped(to) && !ids.find(to),
      )
    )
      return false;
    const own = deletionsFrom(this.structs.map(rangeOf));
    const sources = this.moves
      .filter(({ from }) => !Y.isDeleted(own, from))
      .map(({ from }) => this.sourceAt(from));
    if (sources.some((source) => !source || this.hasChanged(typeIn(itemAt(this.doc, source)))))
      return true;
    // A compaction drops what others have removed. Inside a source, the old unit has no place either.
    const dropped =
      sources.length > 0
        ? unitsIn(this.deleted)
            .flatMap((units) =>
              ids.yieldsAny(units) ? idsIn(units).map((id) => unitAt(ids.sourceOf(id))) : units,
            )
            .flatMap((units) => ids.absent(units))
            .filter((gap) => ids.isDropped(gap))
        : [];
    return dropped.some((gap) =>
      structsIn(this.before, gap).some(
        (old) => !(old instanceof Y.Item) || (old.parent as Type)._item?.deleted,
      ),
    );
  }

  /**
   * Pairs the units of each copy with those of its source, if that exists. An element or character gets a pair
   * only if its place is certain. A member is paired with null if another client has overwritten it.
   */
  pairs(): [copy: Y.ID, source: Y.ID | null][] {
    const made = new Map(
      this.structs
        .flatMap((struct) => (struct.content instanceof Y.ContentFormat ? [] : valuesOf(struct)))
        .filter(({ id }) => !Y.isDeleted(this.deleted, id))
        .map((unit) => [idKey(unit.id), unit]),
    );
    const pairs = this.moves.flatMap(({ from, to }): [Y.ID, Y.ID | null][] => {
      const source = this.sourceAt(from);
      return source ? [[to, source]] : [];
    });
    const copies = this.containers();
    for (const [to, from] of pairs) {
      const [copy, source] = [copies.get(idKey(to)), from && typeIn(itemAt(this.doc, from))];
      if (!copy || source?.constructor !== copy.type.constructor) continue;
      const shown = typeIn(itemAt(this.before, to));
      const ours: Unit[] = [];
      // A later edit may have removed the copy. Its parts are then taken in the order in which they were made.
      for (const { struct, key } of shown
        ? Array.from(itemsIn(shown), (item) => ({ struct: item, key: item.parentSub }))
        : copy.parts) {
        for (const unit of unitsOf(struct).flatMap((id) => made.get(idKey(id)) ?? [])) {
          const theirs = key === null ? undefined : source._map.get(key)?.lastId;
          if (key === null) ours.push(unit);
          else pairs.push([unit.id, theirs && Y.isDeleted(this.had, theirs) ? theirs : null]);
        }
      }
      const theirs = [...itemsIn(source)]
        .filter(
          ({ parentSub, content }) => parentSub === null && !(content instanceof Y.ContentFormat),
        )
        .flatMap(valuesOf)
        .filter(({ id }) => Y.isDeleted(this.had, id));
      // A compaction drops the units that others have removed, so `theirs` may have gaps.
      const first = earliestPlaces(theirs, ours);
      if (first.length < theirs.length) continue;
      const last = earliestPlaces([...theirs].reverse(), [...ours].reverse()).reverse();
      theirs.forEach(({ id }, at) => first[at] === last[at] && pairs.push([first[at]!.id, id]));
    }
    return pairs;
  }

  /** The containers that the update makes, by ID. */
  private containers(): Map<string, { type: Type; parts: Insertion[] }> {
    const containers = new Map<string, { type: Type; parts: Insertion[] }>();
    for (const insertion of insertionsOf(this.update, this.before)) {
      const { parent, struct } = insertion;
      if (struct.content instanceof Y.ContentType)
        containers.set(idKey(struct.id), { type: struct.content.type as Type, parts: [] });
      if (parent instanceof Y.ID) containers.get(idKey(parent))?.parts.push(insertion);
    }
    return containers;
  }

  /** The new ID of a source, or null if it is gone. */
  private sourceAt(old: Y.ID): Y.ID | null {
    const id = this.ids.find(old);
    return id && itemAt(this.doc, id)?.deleted === false ? id : null;
  }

  private hasChanged(type: Type | null): boolean {
    for (const item of type ? itemsIn(type) : []) {
      if (
        (item.deleted ? inside : outside)([rangeOf(item)], this.had).length > 0 ||
        this.hasChanged(typeIn(item))
      )
        return true;
    }
    return false;
  }
}
