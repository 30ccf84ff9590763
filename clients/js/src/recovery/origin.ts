// Prepares a rebuild: how the old document's IDs relate to the hub's, and which edits cannot be placed at all.
import * as Y from "yjs";
import type { Cause } from "../changes.js";
import type { MessageOf } from "../codec.js";
import type { Creation } from "../creation.js";
import { SynclineError } from "../error.js";
import { baseOf, stateOf } from "../incarnation.js";
import type { Outbox } from "../queue/outbox.js";
import { beyond, clocksAfter, hasMore, incarnationOf } from "../queue/queue.js";
import { standsOn } from "../updates.js";
import { Compactions } from "./compaction.js";
import type { Compaction } from "./compaction.js";
import type { IdMap } from "./id_map.js";
import type { Notices } from "./notices.js";
import type { Origin, Recovery } from "./recovery.js";

/** The replica whose document is rebuilt. */
export interface Copy {
  url: string;
  doc: Y.Doc;
  outbox: Outbox;
  recovery: Recovery;
  notices: Notices;
  compactions: Compactions;
  mayWrite: boolean;
  bytesMax: number;
  /** The program persists the document itself, and this session has not subscribed before. */
  isNew: boolean;
}

/** `creation`: the document began as an object that the hub's is not. `compaction` leads from the document to the hub's state. */
export function originOf(copy: Copy, message: MessageOf<"subscribed">, creation: Creation | null, compaction: Compaction | null): { origin: Origin; cause: Cause } {
  const { url, doc, outbox, recovery, notices, bytesMax } = copy;
  const lost = (reason: string, why: string): SynclineError => new SynclineError(409, reason, why);
  const origin = originOfEdits(copy, message.position.incarnation);
  if (creation?.orOpen) {
    Y.applyUpdate((origin.initial = new Y.Doc()), creation.state);
    origin.whyLost = lost("depends_on_refused", "offline writes were undone because the object on the hub lacks the place that they changed");
    return { origin, cause: "recreated" };
  }
  if (creation && !notices.replacing) {
    outbox.take(() => true);
    notices.addUpdate(lost("exists", `${url} already exists; the object that was created offline was replaced by it`), [], stateOf(doc), doc);
  }
  if (notices.replacing) {
    // Writes made since the object was found to be replaced belong to the old one.
    notices.addLost(new SynclineError(410, "recreated", `${url} was replaced during a write, which was undone`), recovery.abandon(doc));
    return { origin, cause: "recreated" };
  }
  if (compaction && !compaction.ids) {
    const writes = recovery.abandon(doc, ({ incarnation }) => !incarnation);
    const replaced = lost("depends_on_refused", `the hub was restored to a state from before ${url} was compacted; this copy was replaced`);
    if (compaction.restored) notices.addUpdate(replaced, [], stateOf(doc), doc);
    else notices.addLost(forgotten(url), writes);
    // Views stay attached to equal content.
    return { origin: { ...origin, initial: doc }, cause: "compacted" };
  }
  const hubState = compaction ? Y.encodeStateVector(compaction.ids!.clocks) : message.state_vector;
  const edits = outbox.items.filter(({ incarnation }) => !incarnation);
  if (compaction && copy.isNew && copy.mayWrite) {
    // A document from elsewhere does not say which of its edits the hub has acknowledged.
    outbox.addMissing(doc, hubState, { own: true, bytesMax });
  } else if ((compaction || copy.mayWrite) && hasMore(doc, hubState, edits)) {
    outbox.prepend(beyond(doc, hubState, edits), { own: false, bytesMax });
  }
  if (!compaction) return { origin, cause: "refused" };
  origin.maps.set("", compaction.ids!);
  return { origin: { ...origin, whyLost: lost("compacted", `writes were undone because their place was deleted before ${url} was compacted`) }, cause: "compacted" };
}

/** The origin for a rebase on the stored state, which is of `incarnation`. Null if only the hub can place one of the edits. */
export function originInStorage(copy: Omit<Copy, "mayWrite" | "bytesMax" | "isNew">, incarnation: string): Origin | null {
  const { doc, outbox, recovery } = copy;
  const compactions = new Compactions();
  compactions.stored = copy.compactions.stored;
  for (const [from, answer] of compactions.stored.maps) compactions.answered(from, answer);
  const clocks = clocksAfter(outbox.items, Y.encodeStateVector(doc));
  const needsHub = outbox.items.some((item) => {
    if (recovery.outcomeOf(item)) return false;
    const from = incarnationOf(item);
    if (from) return (!incarnation || baseOf(from) === baseOf(incarnation)) && !compactions.get(from, incarnation);
    // A tab with another view may have received more than the stored state has.
    return item.inOtherView && !standsOn(item.update, clocks);
  });
  return needsHub ? null : originOfEdits({ ...copy, compactions }, incarnation);
}

/** An origin with the maps for other tabs' edits of earlier incarnations. Rejects the edits for which there is none. */
function originOfEdits({ url, recovery, notices, compactions }: Pick<Copy, "url" | "recovery" | "notices" | "compactions">, hubIncarnation: string): Origin {
  const maps = new Map<string, IdMap>();
  const unmapped = recovery.abandon(new Y.Doc(), (item) => {
    const incarnation = recovery.outcomeOf(item) ? item.incarnation : incarnationOf(item);
    if (!incarnation || incarnation === hubIncarnation) return false;
    const ids = compactions.get(incarnation, hubIncarnation)?.ids;
    if (ids) maps.set(incarnation, ids);
    return !ids;
  });
  const error = new SynclineError(409, "depends_on_refused", `stored edits belong to a copy of ${url} that was replaced`);
  notices.addLost(error, unmapped);
  return { maps, whyLost: new SynclineError(409, "depends_on_refused", "writes were undone because they depended on a rejected, lost or deleted value") };
}

function forgotten(url: string): SynclineError {
  return new SynclineError(409, "compacted", `unacknowledged edits were undone because ${url} was compacted too often since this copy was in sync`);
}
