// The paths of places in a document that does not change meanwhile.
import * as Y from "yjs";
import type { Path } from "./changes.js";
import { hasContent, idKey, insertionsOf, placeOf } from "./insertions.js";
import type { Place } from "./insertions.js";
import { liveItems } from "./live_items.js";
import { itemAt } from "./updates.js";

/** Both are empty if the place no longer exists. */
export interface Location {
  root: string;
  path: Path;
}

/** A list is searched this many times. Then all of its indexes are computed at once. */
const SEARCHES_MAX = 8;

/** Finding an index in a longer list would take most of the time of an edit. A recorded path is only a last resort. */
const RECORDED_LENGTH_MAX = 2000;

/** The place of each value that an edit writes, by the value's ID. */
export type Places = Map<string, Place & Location>;

/** The places of `update`, which `doc` has applied. `earlier` has those that `doc` no longer knows. */
export function placesOf(update: Uint8Array, doc: Y.Doc, earlier?: Places): Places {
  const paths = new Paths(doc, RECORDED_LENGTH_MAX);
  const containers = new Set<string>();
  const places: Places = new Map();
  for (const { struct, parent, key } of insertionsOf(update, doc).filter(hasContent)) {
    const id = idKey(struct.id);
    if (struct.content instanceof Y.ContentType) containers.add(id);
    if (parent instanceof Y.ID && containers.has(idKey(parent))) continue;
    const location = paths.locate({ parent, key });
    const place = location.root === "" ? earlier?.get(id) : { parent, key, ...location };
    if (place) places.set(id, place);
  }
  return places;
}

export class Paths {
  private readonly searches = new Map<unknown, number>();
  private readonly indexes = new Map<Y.Item, number>();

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
    return { root, path: [...path, ...(item.parentSub === null ? [this.indexOf(item.id)] : []), ...last] };
  }

  /** The index of a unit in its list or text. */
  indexOf(id: Y.ID): number {
    const item = itemAt(this.doc, id);
    if (!item) return 0;
    if ((item.parent as Y.AbstractType<unknown>)._length > this.lengthMax) return -1;
    return (this.indexes.get(item) ?? this.search(item)) + (item.deleted ? 0 : id.clock - item.id.clock);
  }

  private search(wanted: Y.Item): number {
    const list = wanted.parent as Y.AbstractType<unknown>;
    const searches = (this.searches.get(list) ?? 0) + 1;
    this.searches.set(list, searches);
    let index = 0;
    if (searches <= SEARCHES_MAX) {
      for (const item of liveItems(list, new Set(wanted.deleted ? [wanted] : []))) {
        if (item === wanted) return index;
        if (!item.deleted) index += item.length;
      }
      index = 0;
    }
    for (let item = list._start; item; item = item.right) {
      this.indexes.set(item, index);
      if (!item.deleted && item.countable) index += item.length;
    }
    return this.indexes.get(wanted) ?? 0;
  }
}
