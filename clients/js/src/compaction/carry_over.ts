// What becomes of the outbox when the hub has compacted the object: each edit is reapplied under new
// IDs, or reported. docs/internals/decisions/0040-javascript-hot-keys-and-compaction.md has the reasons.
import * as Y from "yjs";
import { SynclineError } from "../error.js";
import { stateOf } from "../incarnation.js";
import type { Outbox } from "../outbox.js";
import type { Queued } from "../queue.js";
import { Rebase } from "../recovery/rebase.js";
import type { Recovery } from "../recovery/recovery.js";
import { writesOf } from "../recovery/writes.js";
import type { Write } from "../recovery/writes.js";
import { idsOf, updateOf } from "../updates.js";
import type { IdMap } from "./id_map.js";
import { Reapplier } from "./reapply.js";

/** A compaction that a replica has noticed and not yet followed. */
export interface Compaction {
  /** The incarnation that the replica's document has. */
  from: string;
  /** The hub's incarnation, once it has answered `id_map`. */
  to: string;
  /** Null if the hub does not know `from`. */
  ids: IdMap | null;
  /** The hub never knew `from`: it was restored from a backup, and may lack any of the content. */
  restored: boolean;
  /** Another tab has carried over the queued updates with lower numbers, and reported their losses. */
  firstUnhandled: number;
}

export function compactionOf(from: string): Compaction {
  return { from, to: "", ids: null, restored: false, firstUnhandled: 0 };
}

/** Reapplies the edits of `before` on `doc`, which has the hub's state. Returns the map from old IDs to new ones. */
export function carryOver(
  { ids, restored, firstUnhandled }: Compaction,
  { url, outbox, recovery }: { url: string; outbox: Outbox; recovery: Recovery },
  before: Y.Doc,
  doc: Y.Doc,
): (id: Y.ID) => Y.ID {
  const report = (reason: string, message: string, writes: Write[]): void => recovery.reportWrites(new SynclineError(409, reason, message), writes);
  const { answered, rejected } = recovery.cancel();
  const all = outbox.take(() => true);
  const edits = [...answered, ...all].filter(({ refused }) => !refused).sort((a, b) => a.number - b.number);
  const unhandled = edits.filter((item, at) => item.number === 0 || (edits[at + 1]?.number ?? outbox.last + 1) > firstUnhandled);
  if (!ids) {
    if (restored) {
      report("depends_on_refused", `the hub was restored to a state from before ${url} was compacted; this copy was replaced`, writesOf(stateOf(before), before));
    } else {
      const message = `unacknowledged edits were undone because ${url} was compacted too often since this copy was in sync`;
      report("compacted", message, unhandled.flatMap(({ update }) => writesOf(update, before)));
    }
    // Views stay attached to equal content.
    const rebase = new Rebase(before, doc);
    rebase.match(before.getMap("data"), doc.getMap("data"));
    return rebase.translate;
  }

  const reapplier = new Reapplier(before, doc, ids);
  const lostOf = (update: Uint8Array, counts: (id: Y.ID) => boolean = () => true): Write[] => {
    const inserted = (id: Y.ID, length: number): boolean => counts(id) && reapplier.isLost(id, length);
    const { structs } = Y.decodeUpdate(update);
    // Describing writes is costly, and usually none is lost.
    const any = structs.some((struct) => struct instanceof Y.Item && !(struct.content instanceof Y.ContentDeleted) && inserted(struct.id, struct.length));
    return any ? writesOf(updateOf(structs, { clients: new Map() }), before, { inserted, deleted: () => false }) : [];
  };
  for (const item of edits) requeue(outbox, item, reapplier.reapply(item.update));
  report("compacted", `writes were undone because their place was deleted before ${url} was compacted`, unhandled.flatMap(({ update }) => lostOf(update)));

  const accounted = new Map<number, number>();
  for (const { client, from } of [...edits.map(({ update }) => update), ...rejected].flatMap(idsOf)) {
    accounted.set(client, Math.min(from, accounted.get(client) ?? Infinity));
  }
  const beyond = stateOf(before, Y.encodeStateVector(ids.clocks));
  const message = `content was undone because the hub had lost it before ${url} was compacted`;
  report("depends_on_refused", message, lostOf(beyond, ({ client, clock }) => clock < (accounted.get(client) ?? Infinity)));
  return (id) => ids.find(id) ?? id;
}

/** The item keeps its number, which `flush` waits for. */
function requeue(outbox: Outbox, item: Queued, update: Uint8Array | null): void {
  if (!update) return;
  for (const { client } of idsOf(update)) outbox.own.add(client);
  outbox.items.push({ ...item, update, sequence: 0, sent: false, restored: false });
}
