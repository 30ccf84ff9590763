// Tests whether applying the hub's updates to a document would lose or double a local edit.
import type * as Y from "yjs";
import type { MessageOf } from "../protocol/codec.js";
import { clocksOf, hasRefused, unmarked } from "../document/incarnation.js";
import { successorsOf } from "../document/successors.js";
import type { Outbox } from "../queue/outbox.js";
import { deletesUsedRecord } from "../recovery/lost_denials.js";
import { endangersOthers, hasUndoneEdit, meetsUnsentTombstone } from "../recovery/undone_edits.js";
import { holdsRejected } from "../recovery/unnoticed.js";
import type { Findings } from "./plan.js";

/** @shortKeys */
interface LocalCopy {
  url: string;
  doc: Y.Doc;
  outbox: Outbox;
  base: { readonly updates: Uint8Array[] };
  mayWrite: boolean;
  /** Whether a schema or rules may reject some edits. */
  isGuarded: boolean;
}

/** `doc` has not applied the updates of `message` yet. `clocks` is its decoded state vector. */
export function findingsFor(
  { url, doc, outbox, base, mayWrite, isGuarded }: LocalCopy,
  message: MessageOf<"subscribed">,
  clocks: Map<number, number>,
): Findings {
  const { items } = outbox;
  const updates = message.missing.map(({ update }) => update);
  const hubState = (): Uint8Array[] => [...base.updates, ...updates.map(unmarked)];
  const isAtHub = (client: number): boolean => clocks.has(client);
  return {
    // The answer to an edit was lost, or the program ended before it could rebuild.
    holdsRejected: () => mayWrite && (hasRefused(doc, url) || holdsRejected(doc, items, message)),
    // Another tab has sent local edits under new IDs, so they would appear twice.
    wasReapplied: () =>
      [...clocksOf(doc)].some(
        ([client, clock]) =>
          clock > (clocks.get(client) ?? 0) && successorsOf(client, isAtHub).length > 0,
      ),
    // Another client has created, replaced or moved the same value.
    collides: () => updates.some((update) => outbox.collides(update, doc, true)),
    // An undo restores only a copy, so the removal before it would still delete other users' edits.
    // And if the hub rejected them, it would do so one by one, although they cancel out.
    undoMeetsOthers: () =>
      items.length > 0 &&
      ((hasUndoneEdit(items, clocks) &&
        (!mayWrite || isGuarded || endangersOthers(items, doc, clocks, hubState))) ||
        meetsUnsentTombstone(updates, doc, clocks)),
    // Only the hub can say whether it has denied the record, or another client has removed it.
    deletesUsedRecord: () => deletesUsedRecord(updates, items, doc, clocks),
  };
}
