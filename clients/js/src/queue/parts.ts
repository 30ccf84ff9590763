// Divides an update into its single writes, which the hub can accept or reject one by one.
import * as Y from "yjs";
import { idKey, insertionsOf, placeKey, placeOf } from "../document/insertions.js";
import type { Place } from "../document/insertions.js";
import {
  deletionsFrom,
  inOrder,
  inside,
  itemAt,
  outside,
  rangeOf,
  structsIn,
  unitsIn,
} from "../document/updates.js";
import type { Decoded, Struct, Units } from "../document/updates.js";
import { squash } from "./squash.js";

/** One write: a value with its content and with the deletion of what it replaces, or only a deletion. */
export interface Part {
  /** The value, or null for a deletion. */
  head: Y.Item | null;
  place?: Place | undefined;
  /** Also the tombstones that precede the value, so that the parts leave no gap in the clocks. */
  structs: Struct[];
  deletes: Units[];
  /** It cannot be sent as it is: it has a member's tombstone, which would delete that member's value, or a gap. */
  hollow: boolean;
}

/**
 * The writes of `update`, in order. `doc` has applied it. A view inserts behind the element that it
 * replaces, so with `viaView` a deletion belongs to the first of several new elements, not the last.
 * With null, each deletion in a list or text is a part of its own.
 */
export function partsOf(
  update: Uint8Array,
  doc: Y.Doc,
  viaView: boolean | null,
  decoded: Decoded = Y.decodeUpdate(update),
): Part[] {
  if (decoded.ds.clients.size > 0) decoded = Y.decodeUpdate((update = squash([update])));
  const { structs, ds } = decoded;
  const places = new Map<Struct, Place>(
    insertionsOf(update, doc, decoded).map((insertion) => [insertion.struct, insertion]),
  );
  const writes = valuesOf(structs, places);
  const parts = writes.flat();
  for (const part of parts) part.deletes = inside(part.structs.map(rangeOf), ds);
  const members = new Map<string, Part>();
  const elements = new Map<Y.Item, Part>();
  for (const run of writes) {
    const { place } = run[0]!;
    if (place && place.key !== null) members.set(placeKey(place), run[0]!);
    const item = viaView !== null && place?.key === null && itemAt(doc, run[0]!.head!.id);
    if (item) elements.set(item, run.at(viaView ? 0 : -1)!);
  }
  claimNeighbours(elements);

  for (const range of outside(unitsIn(ds), deletionsFrom(structs.map(rangeOf)))) {
    for (const item of structsIn(doc, range)) {
      // The content of a deleted container goes with the container.
      if (!(item instanceof Y.Item) || (item.parent as Y.AbstractType<unknown>)._item?.deleted)
        continue;
      const clock = Math.max(item.id.clock, range.clock);
      const units = {
        ...range,
        clock,
        len: Math.min(range.clock + range.len, item.id.clock + item.length) - clock,
      };
      const part =
        item.parentSub === null ? elements.get(item) : members.get(placeKey(placeOf(item)));
      if (part) part.deletes.push(units);
      else parts.push({ head: null, structs: [], deletes: [units], hollow: false });
    }
  }
  return parts;
}

/** A place is unknown if a later edit has deleted its container. */
const mayBeMember = (place?: Place): boolean =>
  place !== undefined && (place.key !== null || place.parent === null);

/** A part for each value. The elements of one struct are one run of parts. */
function valuesOf(structs: Struct[], places: Map<Struct, Place>): Part[][] {
  const runs: Part[][] = [];
  let containers = new Set<string>();
  let tombstones: Struct[] = [];
  const begin = (head: Y.Item | null, place?: Place): Part => {
    const hollow = tombstones.some((struct) => mayBeMember(places.get(struct)));
    const part = {
      head,
      place,
      structs: head ? [...tombstones, head] : tombstones,
      deletes: [],
      hollow,
    };
    tombstones = [];
    return part;
  };
  for (const struct of inOrder(structs)) {
    const value =
      struct instanceof Y.Item && !(struct.content instanceof Y.ContentDeleted) ? struct : null;
    if (!value) tombstones.push(struct);
    const place = places.get(struct);
    // A tombstone stays with its container: if that merges into a rival, it deletes the rival's unit.
    if (place?.parent instanceof Y.ID && containers.has(idKey(place.parent))) {
      const [last, inner] = [runs.at(-1)![0]!, begin(value)];
      for (const each of inner.structs) last.structs.push(each);
      last.hollow ||= inner.hollow;
    } else if (value) {
      containers = new Set();
      runs.push(
        (place!.key === null ? elementsOf(value) : [value]).map((head) => begin(head, place)),
      );
    }
    if (value?.content instanceof Y.ContentType) containers.add(idKey(value.id));
  }
  if (tombstones.length > 0) runs.push([begin(null)]);
  return runs;
}

/** Yjs makes one struct of elements that were appended one by one. A string stays whole. */
export function elementsOf(struct: Y.Item): Y.Item[] {
  const { id, origin, rightOrigin, parent, content } = struct;
  if (!(content instanceof Y.ContentAny)) return [struct];
  const idAt = (at: number): Y.ID => Y.createID(id.client, id.clock + at);
  return content.arr.map(
    (value, at) =>
      new Y.Item(
        idAt(at),
        null,
        at > 0 ? idAt(at - 1) : origin,
        null,
        rightOrigin,
        parent,
        null,
        new Y.ContentAny([value]),
      ),
  );
}

/** Adds the tombstones next to each new element, first those on the left, to the part of that element. */
function claimNeighbours(elements: Map<Y.Item, Part>): void {
  const inserted = [...elements];
  for (const side of ["left", "right"] as const) {
    for (const [item, part] of inserted) {
      for (let near = item[side]; near?.deleted && !elements.has(near); near = near[side])
        elements.set(near, part);
    }
  }
}
