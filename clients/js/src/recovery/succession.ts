// How a document relates to the rebuilt one that takes its place, so that undo can go on.
import type * as Y from "yjs";
import type { Deletions, Units } from "../document/updates.js";
import type { Run } from "./id_map.js";

/** Valid until either document changes. */
export interface Succession {
  before: Y.Doc;
  doc: Y.Doc;
  /** The parts of old units that have an ID in `doc`, which may have collected them. */
  runsIn(old: Units): Run[];
  /** The old units whose deletion was rejected. */
  undeleted: Deletions;
  /** The old units for which another write stands: a rival, or the source of a rejected move. */
  yielded: Deletions;
}
