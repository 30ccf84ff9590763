// Finds the rivals of tentative writes in other clients' updates.
import * as Y from "yjs";
import { listIn } from "../../base/maps.js";
import { hasContent, idKey, insertionsOf, placeKey, placeOf } from "../../document/insertions.js";
import type { Insertion, Place } from "../../document/insertions.js";
import {
  deletionsFrom,
  firstEndingAfter,
  inside,
  itemAt,
  structsIn,
  unitAt,
  unitsIn,
} from "../../document/updates.js";
import type { Deletions, Units } from "../../document/updates.js";
import type { Mark } from "./marks.js";

/** Whether two values are containers that can merge. */
export function sameKind(ours: unknown, theirs: unknown): boolean {
  return (
    ours instanceof Y.AbstractType &&
    theirs instanceof Y.AbstractType &&
    ours.constructor === theirs.constructor
  );
}

/** The live value of a member, or undefined. */
export function memberOf(parent: Y.AbstractType<unknown>, key: string): unknown {
  const item = parent._map.get(key);
  return item && !item.deleted ? item.content.getContent().at(-1) : undefined;
}

/** Equal for a creation and its rival. */
const slotOf = (place: Place, { origin }: Y.Item): string =>
  placeKey(place) + (place.key === null && origin ? idKey(origin) : "");

/** Finds the rivals of the marked units of one document. An update that has none costs no pass over the marks. */
export class Rivals {
  /** By slot, newest first. */
  private readonly creations = new Map<string, Mark[]>();
  /** The units that marked list elements follow. A rival deletes one of them. */
  private readonly origins: Deletions;

  constructor(
    private readonly doc: Y.Doc,
    private readonly marks: Mark[],
  ) {
    const origins: Units[] = [];
    for (const mark of marks) {
      for (const item of structsIn(doc, mark)) {
        if (!(item instanceof Y.Item)) continue;
        const origin =
          item.id.clock < mark.clock ? Y.createID(mark.client, mark.clock - 1) : item.origin;
        if (origin && item.parentSub === null) origins.push(unitAt(origin));
        if (mark.kind !== "creation") continue;
        const slot = slotOf(placeOf(item), item);
        listIn(this.creations, slot).unshift(mark);
      }
    }
    this.origins = deletionsFrom(origins);
  }

  get isEmpty(): boolean {
    return this.marks.length === 0;
  }

  /** Whether `update`, which the document has not applied, brings the rival of a creation. */
  meetCreationIn(update: Uint8Array): boolean {
    const { doc, creations } = this;
    let deleted: Deletions | undefined;
    return (
      creations.size > 0 &&
      insertionsOf(update, doc).some((place) => {
        const { struct, key } = place;
        const ours = creations
          .get(slotOf(place, struct))
          ?.map((mark) => itemAt(doc, mark))
          .find((item) => item && (!item.deleted || key !== null));
        if (!ours || !isNew(struct, doc)) return false;
        // Yjs may also let a rival win that has been removed.
        if (!hasContent(place) || Y.isDeleted((deleted ??= Y.decodeUpdate(update).ds), struct.id))
          return key !== null && !ours.deleted;
        // The tombstone of a creation could delete the rival too, and no longer has a kind.
        return (
          struct.content instanceof Y.ContentType &&
          (ours.deleted || sameKind(struct.content.type, ours.content.getContent()[0]))
        );
      })
    );
  }

  /** The replacements that lose to a rival in `update`, which the document has just applied. */
  losersTo(update: Uint8Array, isOurs: (client: number) => boolean): Units[] {
    const { doc, marks, origins } = this;
    const theirs = origins.clients.size > 0 && Y.decodeUpdate(update).ds;
    if (!theirs || inside(unitsIn(theirs), origins).length === 0) return [];
    const marked = deletionsFrom(marks);
    const losers: Units[] = [];
    for (const mark of marks) {
      for (const item of structsIn(doc, mark)) {
        // A live item has no deleted unit, so only its first one can be a replacement.
        if (
          !(item instanceof Y.Item) ||
          item.deleted ||
          item.parentSub !== null ||
          item.id.clock < mark.clock
        )
          continue;
        const old = replacedBy(doc, item.origin, (id) => startOfRange(marked, id));
        if (!old || !Y.isDeleted(theirs, old)) continue;
        if (
          liveInPlace(doc, old, item.rightOrigin).some(
            ({ id: { client } }) => !marked.clients.has(client) && !isOurs(client),
          )
        )
          losers.push({ ...item.id, len: 1 });
      }
    }
    return losers;
  }
}

/** Whether a creation in `update` meets a value of `doc` that its author had not seen, and one of the two has been removed. */
export function meetsRemovedRival(update: Uint8Array, doc: Y.Doc, marks: Mark[]): boolean {
  const created = deletionsFrom(marks.filter(({ kind }) => kind === "creation"));
  if (created.clients.size === 0) return false;
  const { ds } = Y.decodeUpdate(update);
  return insertionsOf(update, doc).some(({ parent, key, struct }) => {
    if (key === null || !Y.isDeleted(created, struct.id) || !isNew(struct, doc)) return false;
    const last = holderAt(parent, doc)?._map.get(key);
    if (!last || Y.compareIDs(last.lastId, struct.origin)) return false;
    return Y.isDeleted(ds, struct.id)
      ? !last.deleted && !Y.isDeleted(ds, last.lastId)
      : last.deleted;
  });
}

const isNew = ({ id }: Y.Item, doc: Y.Doc): boolean => id.clock >= Y.getState(doc.store, id.client);

function holderAt(parent: Place["parent"], doc: Y.Doc): Y.AbstractType<unknown> | undefined {
  const holder: unknown =
    typeof parent === "string"
      ? doc.get(parent)
      : parent && itemAt(doc, parent)?.content.getContent()[0];
  return holder instanceof Y.AbstractType ? holder : undefined;
}

/** Whether `doc` may have a rival of a tentative write in `update`, which it has not applied. */
export function meetsRival(update: Uint8Array, doc: Y.Doc, marks: Mark[]): boolean {
  if (marks.length === 0) return false;
  const marked = deletionsFrom(marks);
  const replacesDeleted = ({ struct: { id, origin }, key }: Insertion): boolean =>
    key === null &&
    origin !== null &&
    Y.isDeleted(marked, id) &&
    !itemAt(doc, id) &&
    itemAt(doc, origin)?.deleted === true;
  if (insertionsOf(update, doc).some(replacesDeleted)) return true;
  const created = new Set(marks.filter(({ kind }) => kind === "creation").map(idKey));
  if (created.size === 0) return false;
  const { ds } = Y.decodeUpdate(update);
  return newContainers(update, doc).some(({ id, place: { parent, key }, type }) => {
    const holder = holderAt(parent, doc);
    if (!created.has(idKey(id)) || key === null || !holder) return false;
    return sameKind(type, memberOf(holder, key)) && !Y.isDeleted(ds, holder._map.get(key)!.id);
  });
}

/**
 * The element that a chain of local replacements began with. `origin` is that of the last one.
 * `localFrom` returns the first clock of the run of unconfirmed replacements that has a unit, or null if there is none.
 */
export function replacedBy(
  doc: Y.Doc,
  origin: Y.ID | null,
  localFrom: (id: Y.ID) => number | null,
): Y.ID | null {
  for (let id = origin; id;) {
    const item = itemAt(doc, id);
    if (!item?.deleted) return null;
    const first = localFrom(id);
    if (first === null) return id;
    id = item.id.clock < first ? Y.createID(id.client, first - 1) : item.origin;
  }
  return null;
}

/** The first clock of the range that has `id`, or null. */
export function startOfRange({ clients }: Deletions, { client, clock }: Y.ID): number | null {
  const ranges = clients.get(client) ?? [];
  const first = ranges[firstEndingAfter(ranges, clock)]?.clock ?? Infinity;
  return first <= clock ? first : null;
}

/** The live items between `old` and `right`, and those behind `right` that have `old` as their origin. */
function liveInPlace(doc: Y.Doc, old: Y.ID, right: Y.ID | null): Y.Item[] {
  const live = [];
  for (let [item, isBetween] = [itemAt(doc, old)!.right, true]; item; item = item.right) {
    if (Y.compareIDs(item.id, right)) isBetween = false;
    else if (!item.deleted && (isBetween || Y.compareIDs(item.origin, old))) live.push(item);
  }
  return live;
}

/** The live containers that `update` adds to `doc`. */
function newContainers(update: Uint8Array, doc: Y.Doc) {
  const { ds } = Y.decodeUpdate(update);
  return insertionsOf(update, doc).flatMap((place) => {
    const { id, content } = place.struct;
    return isNew(place.struct, doc) && !Y.isDeleted(ds, id) && content instanceof Y.ContentType
      ? [{ id, place, type: content.type }]
      : [];
  });
}
