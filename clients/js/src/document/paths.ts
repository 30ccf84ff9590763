// The paths of places in a document that does not change meanwhile.
import * as Y from "yjs";
import { valueIn } from "../base/maps.js";
import type { Path } from "./changes.js";
import { hasContent, idKey, insertionsOf, placeKey, placeOf } from "./insertions.js";
import type { Place } from "./insertions.js";
import { indexerOf } from "./sequences.js";
import { deletionsFrom, itemAt, outside, rangeOf, structsIn, unitsIn } from "./updates.js";
import type { Units } from "./updates.js";

/** Both are empty if the place no longer exists. */
export interface Location {
  root: string;
  path: Path;
}

/** Finding an index in a longer list would take most of the time of an edit. A recorded path is only a last resort. */
const RECORDED_LENGTH_MAX = 2000;

/** A run of deleted units. In a map, the index is 0. */
export type Removal = [index: number, count: number];

/** By ID: the place of each value that an edit writes, and of each run that it deletes inside a list element. */
export type Places = Map<string, Place & Location & { removal?: Removal | undefined }>;

/** The places of `update`, which `doc` has applied. `earlier` has those that `doc` no longer knows. */
export function placesOf(update: Uint8Array, doc: Y.Doc, earlier?: Places): Places {
  const paths = new Paths(doc, RECORDED_LENGTH_MAX);
  const containers = new Set<string>();
  const places: Places = new Map();
  const decoded = Y.decodeUpdate(update);
  for (const { struct, parent, key } of insertionsOf(update, doc, decoded).filter(hasContent)) {
    const id = idKey(struct.id);
    if (struct.content instanceof Y.ContentType) containers.add(id);
    if (parent instanceof Y.ID && containers.has(idKey(parent))) continue;
    const location = paths.locate({ parent, key });
    const place = location.root === "" ? earlier?.get(id) : { parent, key, ...location };
    if (place) places.set(id, place);
  }
  addRemovals(places, deletedIn(decoded), doc, paths, earlier);
  return places;
}

/** A move of a list element undoes a concurrent deletion inside it, and Yjs then forgets where that was. */
function addRemovals(
  places: Places,
  deleted: Units[],
  doc: Y.Doc,
  paths: Paths,
  earlier?: Places,
): void {
  let written: Set<string> | undefined;
  for (const units of deleted) {
    for (const struct of structsIn(doc, units)) {
      const id = Y.createID(units.client, Math.max(units.clock, struct.id.clock));
      const len = Math.min(units.clock + units.len, struct.id.clock + struct.length) - id.clock;
      if (struct instanceof Y.Item && isInLiveElement(struct)) {
        // The usual overwrite needs no search.
        if (
          struct.parentSub !== null &&
          struct.right &&
          places.has(idKey(struct.right.id)) &&
          !struct.right.deleted
        )
          continue;
        const place = placeOf(struct);
        const isOverwritten =
          place.key !== null &&
          (written ??= new Set(Array.from(places.values(), placeKey))).has(placeKey(place));
        if (!isOverwritten)
          places.set(idKey(id), {
            ...place,
            ...paths.locate(place),
            removal: [place.key === null ? paths.indexOf(id) : 0, len],
          });
      } else {
        for (const [key, place] of removalsIn({ ...id, len }, earlier)) places.set(key, place);
      }
    }
  }
}

/** The units that `update` deletes, apart from its own. */
export function deletedBy(update: Uint8Array): Units[] {
  return deletedIn(Y.decodeUpdate(update));
}

function deletedIn({ structs, ds }: ReturnType<typeof Y.decodeUpdate>): Units[] {
  return outside(unitsIn(ds), deletionsFrom(structs.map(rangeOf)));
}

/** Whether a list element that is not deleted holds `item`. */
function isInLiveElement({ parent }: Y.Item): boolean {
  const holder = (parent as Y.AbstractType<unknown>)._item;
  return (
    holder !== null &&
    !holder.deleted &&
    (holder.parent instanceof Y.Array || isInLiveElement(holder))
  );
}

/** The recorded runs that start in these units. The parts of a divided edit share its places, so it does not scan those. */
export function* removalsIn(
  { client, clock, len }: Units,
  places?: Places,
): Generator<[id: string, place: Place & Location & { removal: Removal }]> {
  for (let at = clock; places?.size && at < clock + len; ++at) {
    const id = idKey(Y.createID(client, at));
    const place = places.get(id);
    if (place?.removal) yield [id, { ...place, removal: place.removal }];
  }
}

export class Paths {
  private readonly indexers = new Map<unknown, (item: Y.Item) => number>();

  /** Lists that are longer than `lengthMax` are not searched. Their elements get the index -1. */
  constructor(
    private readonly doc: Y.Doc,
    private readonly lengthMax = Infinity,
  ) {}

  /** The location of a member, or of a list or text. */
  locate({ parent, key }: Place): Location {
    const last = key === null ? [] : [key];
    if (typeof parent === "string") return { root: parent, path: last };
    const item = parent && itemAt(this.doc, parent);
    if (!item) return { root: "", path: [] };
    const { root, path } = this.locate(placeOf(item));
    return {
      root,
      path: [...path, ...(item.parentSub === null ? [this.indexOf(item.id)] : []), ...last],
    };
  }

  /** The index of a unit in its list or text. */
  indexOf(id: Y.ID): number {
    const item = itemAt(this.doc, id);
    if (!item) return 0;
    const list = item.parent as Y.AbstractType<unknown>;
    if (list._length > this.lengthMax) return -1;
    const indexer = valueIn(this.indexers, list, () => indexerOf(list));
    return indexer(item) + (item.deleted ? 0 : id.clock - item.id.clock);
  }
}
