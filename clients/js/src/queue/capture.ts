// Makes the edit for a local update, with the marks that its writes have left.
import type * as Y from "yjs";
import { unmarked } from "../document/incarnation.js";
import { idKey } from "../document/insertions.js";
import type { Ids, Whole } from "../document/updates.js";
import { joinChains } from "../writing/move_log.js";
import { withoutCopies } from "../writing/tentative/marks.js";
import { WriteLog } from "../writing/write_log.js";
import type { Edit } from "./edit.js";

/**
 * How an update was made.
 * @shortKeys
 */
export interface Capture {
  /** Its range of IDs for each client. */
  clients: Ids[];
  /** Given if it has the view writes of a turn. */
  wholes?: Whole[] | undefined;
  /** Views made it, so its moves are known. */
  knowsMoves: boolean;
  isUndo?: boolean | undefined;
  restored?: Edit["restored"];
}

/** `isPartial`: `doc` is a partial copy. */
export function editOf(
  update: Uint8Array,
  doc: Y.Doc,
  { clients, wholes, knowsMoves, isUndo, restored }: Capture,
  isPartial: boolean,
): Edit {
  const log = WriteLog.of(doc);
  const relayed = clients.some(({ client }) => !log.hot.owns(client));
  const moves = log.moves.take(update, wholes);
  let marks = log.marks.take(clients);
  if (moves.length > 0) marks = withoutCopies(marks, moves);
  for (const { to } of moves) log.replacements?.delete(idKey(to));
  const isComplete = isPartial && knowsMoves;
  const declared =
    moves.length > 0 || isComplete ? { moves: joinChains(moves), isComplete } : undefined;
  const viaView = wholes !== undefined;
  return {
    update: viaView ? update : unmarked(update),
    marks,
    wholes,
    declared,
    relayed,
    viaView,
    restores: false,
    isUndo,
    restored,
  };
}
