// Leads from the writes of reports to their patches.
import * as Y from "yjs";
import type { SynclineError } from "../error.js";
import type { Edit } from "../queue/queue.js";
import { origins } from "../recovery/writes.js";
import type { Write } from "../recovery/writes.js";
import { itemAt, unitsIn } from "../updates.js";
import type { Patch } from "./patch.js";
import { PatchBuilder, surroundingsOf } from "./patch_builder.js";
import { Timeline } from "./timeline.js";

/** What led to a document. It has the content that the document has deleted. */
export interface History {
  confirmed: Uint8Array[];
  queue: readonly Edit[];
}

export const updatesOf = ({ confirmed, queue }: History): Uint8Array[] => [...confirmed, ...queue.map(({ update }) => update)];

/** The patch of each report, or null if its writes are not known exactly. Each builds on the earlier ones. */
export function patchesOf(reports: { error: SynclineError; writes: Write[] }[], history: () => History): (Patch | null)[] {
  // The edits of another incarnation are described with an empty document.
  const sources = reports.map(({ writes }) => [...new Set(writes.flatMap((write) => origins.get(write)?.source ?? []))].filter(({ doc }) => doc.store.clients.size > 0));
  const local = sources.flat()[0]?.doc;
  if (!local) return reports.map(() => null);
  const past = history();
  const updates = new Set([...updatesOf(past), ...sources.flat().flatMap((source) => source.updates)]);
  const effects = sources.map((all) => ({ inserted: all.flatMap(({ inserted }) => inserted), deleted: all.flatMap(({ deleted }) => deleted) }));
  const timeline = new Timeline(local, [...updates], effects, past.queue.flatMap(({ update }) => unitsIn(Y.decodeUpdate(update).ds)));
  const surroundings = surroundingsOf(timeline.after(0), past.queue.flatMap(({ declared }) => declared?.moves ?? []));
  // Another client may bring back what the hub has lost, and then it would be there twice.
  const resent = new Set(past.queue.filter(({ restores }) => restores).map(({ update }) => update));
  return reports.map(({ error, writes }, at) => {
    if (sources[at]!.some((source) => source.updates.some((update) => resent.has(update)))) return null;
    const builder = new PatchBuilder(timeline.after(at), timeline.after(at + 1), surroundings, new Set(sources[at]!.flatMap(({ gone }) => gone ?? [])));
    for (const origin of writes.map((write) => origins.get(write))) builder.add(origin?.source.doc === local ? itemAt(timeline.doc, origin.id) : null);
    return builder.finish(timeline.doc, error.reason === "moved_meanwhile");
  });
}
