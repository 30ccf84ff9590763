// Leads from the writes of reports to their patches.
import * as Y from "yjs";
import type { SynclineError } from "../../base/error.js";
import { placeOf } from "../../document/insertions.js";
import {
  deleteSetOf,
  deletionsFrom,
  itemAt,
  unitsIn,
  unitsInserted,
} from "../../document/updates.js";
import { CURRENT, kindOf, Version } from "../../document/version.js";
import { groupBy } from "../overtaken_groups.js";
import { cancelledWrites } from "./cancelled_writes.js";
import { partsOf } from "./parts.js";
import type { Part } from "./parts.js";
import type { Patch } from "./patch.js";
import { PatchBuilder, surroundingsOf } from "./patch_builder.js";
import type { Surroundings } from "./patch_builder.js";
import { Timeline } from "./timeline.js";
import type { History } from "./timeline.js";
import { nameRecord } from "../writes.js";
import type { TracedWrite, WriteSource } from "../writes.js";

type Report = { error: SynclineError; writes: TracedWrite[] };

/** Writes that are resumed together. `patch` is null if they are not known exactly. */
export interface Described {
  writes: TracedWrite[];
  patch: Patch | null;
}

/** What the program gets as one rejected edit: one part, or several that all have a patch. */
export type Kept = Described[];

const WITH_DELETED = new Version(() => true);

/** The edits of another incarnation are described with an empty document. */
const sourcesOf = ({ writes }: Report): WriteSource[] =>
  [...new Set(writes.flatMap((write) => write.origin?.source ?? []))].filter(
    ({ doc }) => doc.store.clients.size > 0,
  );

/**
 * Returns the rejected edits for each report: one, or one for each overtaken record. A report builds on the earlier ones
 * of its document. A rejected edit has a part for each of its independent edits.
 */
export function describe(reports: Report[], history: () => History): Kept[][] {
  const parts = new Map<Report, Kept[]>();
  for (const related of groupBy(reports, (report) => sourcesOf(report)[0]?.doc))
    describeInOneDocument(related, history).forEach((each, at) => parts.set(related[at]!, each));
  return reports.map((report) => parts.get(report)!);
}

/** Describes the content of `doc` as one edit of an empty document. */
export function describeContent(doc: Y.Doc): Described {
  const empty = new Version(() => false);
  const builder = new PatchBuilder(empty, CURRENT, surroundingsOf(empty));
  const writes: TracedWrite[] = [];
  for (const [root, type] of doc.share) {
    for (const [key, value] of CURRENT.members(type)) {
      writes.push({ type: "set", root, path: [key], value: CURRENT.json(value) });
      builder.add(CURRENT.member(type, key));
    }
    if (type._length === 0) continue;
    const inserted =
      kindOf(type) === "text"
        ? (CURRENT.json(type) as string)
        : CURRENT.elements(type).map(({ value }) => CURRENT.json(value));
    writes.push({ type: "splice", root, path: [], index: 0, removed: 0, inserted });
    builder.add(type._start);
  }
  return { writes, patch: builder.finish(doc, false) };
}

/** The groups come in the order of their paths, in which removed records get their old indexes back. */
function groupsOf(writes: TracedWrite[]): TracedWrite[][] {
  const groupOf = (write: TracedWrite): string | undefined => write.origin?.group;
  return writes.every(groupOf)
    ? groupBy(writes, groupOf).sort(([a], [b]) => byPath(a!, b!))
    : [writes];
}

function byPath({ path: a }: TracedWrite, { path: b }: TracedWrite): number {
  const at = a.findIndex((step, depth) => depth < b.length && step !== b[depth]);
  return at < 0 ? a.length - b.length : a[at]! < b[at]! ? -1 : 1;
}

function describeInOneDocument(reports: Report[], history: () => History): Kept[][] {
  const sources = reports.map(sourcesOf);
  const local = sources.flat()[0]?.doc;
  if (!local) return reports.map(({ writes }) => [[{ writes, patch: null }]]);
  const past = history();
  const withdrawn = past.queue.flatMap(({ update }) => unitsIn(deleteSetOf(update)));
  const updates = sources.flat().flatMap((source) => source.updates);
  const timelineOf = (all: Part[]): Timeline => new Timeline(local, past, all, withdrawn, updates);
  const wholes = reports.map(({ writes }, at) => ({
    writes,
    inserted: sources[at]!.flatMap(({ inserted }) => inserted),
    deleted: sources[at]!.flatMap(({ deleted }) => deleted),
    restored: sources[at]!.flatMap(({ restored }) => restored ?? []),
  }));
  let timeline = timelineOf(wholes);
  const gone = sources.map((all) => new Set(all.flatMap((source) => source.gone ?? [])));
  const parts = wholes.map((whole, at) =>
    whole.writes.length > 1 && gone[at]!.size === 0
      ? partsOf(whole, sources[at]!, timeline.doc)
      : [whole],
  );
  if (parts.some(({ length }) => length > 1)) timeline = timelineOf(parts.flat());

  const queued = deletionsFrom(past.queue.flatMap(({ update }) => unitsInserted(update)));
  const surroundings = surroundingsOf(
    timeline.after(0),
    past.queue.flatMap(({ declared }) => declared?.moves ?? []),
    timeline.isWithdrawn,
    ({ id }) => Y.isDeleted(queued, id),
  );
  // Another client may bring back what the hub has lost, and then it would be there twice.
  const resent = new Set(past.queue.filter(({ restores }) => restores).map(({ update }) => update));
  let spans = 0;
  return reports.map(({ error, writes }, at) => {
    const first = (spans += parts[at]!.length) - parts[at]!.length;
    const asJson = [[{ writes, patch: null }]];
    if (sources[at]!.some((source) => source.updates.some((update) => resent.has(update))))
      return asJson;
    const setting = { local, timeline, surroundings, gone: gone[at]!, error };
    const described = parts[at]!.map((part, index) => describeSpan(part, first + index, setting));
    if (described.length === 1) return described[0]!.map((each) => [each]);
    const effective = described.flat().filter((part) => part.writes.length > 0);
    return effective.every(({ patch }) => patch) ? [effective] : asJson;
  });
}

/** @shortKeys */
interface Setting {
  /** The document that has made the writes. */
  local: Y.Doc;
  timeline: Timeline;
  surroundings: Surroundings;
  gone: Set<string>;
  error: SynclineError;
}

/** Describes the edit with the index `at` in the timeline. Overtaken writes give one result for each of their groups. */
function describeSpan(
  { writes }: Part,
  at: number,
  { local, timeline, surroundings, gone, error }: Setting,
): Described[] {
  const span = timeline.spanOf(at);
  const traced = writes.filter(({ origin }) => origin?.source.doc === local);
  const cancelled = cancelledWrites(traced, timeline.doc, span);
  const effective = writes.filter((write) => !cancelled.has(write));
  return (effective.length > 0 ? groupsOf(effective) : [[]]).map((group) => {
    const builder = new PatchBuilder(span.before, span.after, surroundings, gone, span.originalOf);
    for (const write of group) {
      const origin = write.origin;
      const item = origin?.source.doc === local ? itemAt(timeline.doc, origin.id) : null;
      builder.add(item);
      // The local document has forgotten the key of a record that was moved or removed since.
      if (item && !write.record && write.root !== "")
        nameRecord(write, placeOf(item), timeline.doc, WITH_DELETED);
    }
    return {
      writes: group,
      patch: builder.finish(timeline.doc, error.reason === "moved_meanwhile"),
    };
  });
}
