// The update that takes the place of a rejected one. Later updates continue its clocks, so the hub
// needs its IDs, but not its content.
import * as Y from "yjs";
import { addIds, contains, idsOf, updateOf } from "../updates.js";
import type { Deletions, Ids, Struct } from "../updates.js";
import { deletionsOf, insertionsOf, placeKey } from "./insertions.js";

/**
 * Returns the IDs of `update` without content, and adds to `gone` those on which nothing can build.
 *
 * A new element of a list or text becomes a tombstone, so that its later neighbours keep their place.
 * All else becomes a GC struct: a tombstone in a map would delete the previous value, and a
 * replacement of a rejected replacement would appear next to the original element.
 */
export function placeholderOf(update: Uint8Array, doc: Y.Doc, gone: Ids[]): Uint8Array {
  const ids = idsOf(update);
  const replacing = new Set(deletionsOf(update, doc).flatMap((deletion) => (contains(ids, deletion.id) ? [] : placeKey(deletion))));
  const tombstones = new Set<string>();
  for (const insertion of insertionsOf(update, doc)) {
    const { struct, parent, key } = insertion;
    const inOldList = key === null && parent !== null && !(parent instanceof Y.ID && contains(ids, parent));
    if (inOldList && !replacing.has(placeKey(insertion))) tombstones.add(`${struct.id.client}:${struct.id.clock}`);
  }
  const deletions: Deletions = { clients: new Map() };
  const structs = Y.decodeUpdate(update).structs.map((struct): Struct => {
    const { id, length } = struct;
    if (!(struct instanceof Y.Item) || !tombstones.has(`${id.client}:${id.clock}`)) {
      addIds(gone, struct);
      return new Y.GC(id, length);
    }
    if (struct.content instanceof Y.ContentType) addIds(gone, struct);
    deletions.clients.set(id.client, [...(deletions.clients.get(id.client) ?? []), { clock: id.clock, len: length }]);
    return new Y.Item(id, null, struct.origin, null, struct.rightOrigin, struct.parent, null, new Y.ContentDeleted(length));
  });
  return updateOf(structs, deletions);
}
