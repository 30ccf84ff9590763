// What a rebase knows about the old document and each of its edits.
import type * as Y from "yjs";
import { SynclineError } from "../base/error.js";
import type { Queued } from "../queue/edit.js";
import type { DocumentPair } from "./document_pair.js";
import type { IdMap } from "./id_map.js";
import type { LostWrites } from "./lost_writes.js";
import type { Reapplied } from "./reapply.js";
import type { RivalMerges } from "./rival_merges.js";
import type { UndoneEdits } from "./undone_edits.js";

/** How the old document's IDs relate to the hub's. */
export interface Origin {
  /** The ID maps to the hub's incarnation, by old incarnation. "" is the document's own. */
  maps: Map<string, IdMap>;
  /** Content that the old document began with, and that the hub's object has under other IDs. */
  initial?: Y.Doc;
  /** The hub's state in the old document's view, if that is another partial one. */
  former?: readonly Uint8Array[] | undefined;
  /** Describes the writes that have no place in the hub's state. */
  whyLost: SynclineError;
}

/** What is known to have become of an edit. `sent`: what was sent for it, if it was reapplied before. */
export type Outcome = { sent?: Reapplied | undefined } & (
  | { kind: "accepted" }
  /** `partly`: the hub may have accepted some of its writes. */
  | { kind: "rejected"; error: SynclineError; paths: string[]; partly: boolean }
  /** Another tab has reapplied or rejected it. `into`: the incarnation of that tab's copy, if it is another. */
  | { kind: "taken"; into?: string }
);

/** What a rebase has done with one edit. */
export interface Step extends Reapplied {
  item: Queued;
}

/** A rebase that has a step for every edit. */
export interface Finished {
  docs: DocumentPair;
  losses: LostWrites;
  merges: RivalMerges;
  origin: Origin;
  steps: readonly Step[];
  outcomes: ReadonlyMap<Queued, Outcome>;
  /** The hub's clocks, in the IDs of the old document. */
  clocks: Map<number, number>;
  /** Whether an undo has cancelled a part of `item`. */
  isUndone(item: Queued): boolean;
  /** What the undos of each author have cancelled. */
  undone: UndoneEdits[];
}
