// Decides how a replica goes on when the hub has answered its subscription.
//
// There are two stages. `planAnswer` asks whether the document can continue at all. The replica then
// drops the marks that the hub has confirmed, which changes what `planCatchUp` finds.

/** What a subscription asks for: the changes that the document lacks, or a state to rebuild on. */
export type Want = "changes" | "state";

export type Plan =
  /** Apply the hub's updates to the document. */
  | "resume"
  /** Build a new document on the hub's state. */
  | "rebase"
  /** A rebase needs the hub's state, and the answer has only changes. */
  | "ask again"
  /** Fetch the ID maps of a compaction, and subscribe again. */
  | "ask for maps"
  /** Another object has taken the URL. */
  | "recreated";

export interface Situation {
  want: Want;
  lacksIdMaps: boolean;
  /** False after a compaction, or if the document began as an object that the hub's is not. */
  sharesIds: boolean;
  /** The document has the mark of an earlier object at this URL, and the program is yet to be told. */
  isOfAnother: boolean;
  /** A rebuild is due already, or the hub sends another part of the object than the document has. */
  needsRebuild: boolean;
}

/** The reasons why the hub's updates cannot simply be applied, in the order in which they are tested. */
export const DIVERGENCES = [
  "holdsRejected",
  "wasReapplied",
  "collides",
  "undoMeetsOthers",
  "deletesUsedRecord",
] as const;

export type Divergence = (typeof DIVERGENCES)[number];

/** A test for each reason (divergence.ts). They are functions because most are costly. */
export type Findings = Record<Divergence, () => boolean>;

export interface CatchUp {
  plan: "resume" | "rebase" | "ask again";
  /** The confirmed state may hold a rejected value too, and the hub may reject further edits. */
  isTainted: boolean;
}

/** What the document of a session that may only read has, beyond the hub's state and the queue. */
export interface ReaderChanges {
  inserts: boolean;
  deletes: boolean;
  /** Whether the deletions remove content. Yjs also deletes redundant formats by itself. */
  deletesContent(): boolean;
}

const rebuildWith = (want: Want): CatchUp["plan"] => (want === "state" ? "rebase" : "ask again");

export function planAnswer(situation: Situation): Plan {
  const { want, lacksIdMaps, sharesIds, isOfAnother, needsRebuild } = situation;
  if (lacksIdMaps) return "ask for maps";
  if (sharesIds && isOfAnother) return "recreated";
  return sharesIds && !needsRebuild ? "resume" : rebuildWith(want);
}

export function planCatchUp(findings: Findings, want: Want): CatchUp {
  const reason = DIVERGENCES.find((each) => findings[each]());
  return { plan: reason ? rebuildWith(want) : "resume", isTainted: reason === "holdsRejected" };
}

/** A reader cannot send its changes, so they must be reverted. */
export function planReader(changes: ReaderChanges, want: Want): "resume" | "revert" | "ask again" {
  if (changes.inserts) return "revert";
  if (!changes.deletes) return "resume";
  // Only the hub's state shows what the deleted IDs held.
  if (want === "changes") return "ask again";
  return changes.deletesContent() ? "revert" : "resume";
}
