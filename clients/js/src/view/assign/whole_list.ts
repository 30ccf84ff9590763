// Matches a list that is assigned whole, as far as the access rules and the kind of syncer allow.
import * as Y from "yjs";
import type { Pairing } from "../../document/sequence.js";
import { GridMatch } from "./grids.js";
import { open } from "./kinds.js";
import { matchLists } from "./match.js";
import type { ListNode } from "../list_node.js";
import { nodeOf } from "../node.js";

export class WholeLists {
  /** The given lists that only `GridMatch` has paired. `strictLists` does not look inside them. */
  readonly rows = new Set<unknown>();

  /** `editsPoints`: a point that resembles the old one is always edited in place. */
  constructor(private readonly editsPoints = false) {}

  /** Pairs `after` with `before`, which has the elements of `node` or of a reading of it. */
  match(
    node: ListNode,
    before: readonly unknown[],
    after: readonly unknown[],
    known: Pairing,
  ): { sources: Pairing; isRedrawn: boolean } {
    const { foresight, hasHub } = node.tree.writer;
    const sources = matchLists(before, after, open, known);
    const grid = new GridMatch(before, after, sources, known, open);
    if (!mustReplaceRows(node)) grid.pairRows(this.rows);
    // Rules may allow only the change of a point, and among peers two replacements both stay.
    const isRedrawn = grid.unpairPoints(this.editsPoints || foresight.judges || !hasHub);
    return { sources, isRedrawn };
  }
}

/** Whether the rules may allow replacing an inner list of `node`, but not editing it. */
function mustReplaceRows({ type, target, tree }: ListNode): boolean {
  const { foresight } = tree.writer;
  const row = foresight.judges && nodeOf(target.find(Array.isArray))?.type;
  if (!(row instanceof Y.Array)) return false;
  const isFixed = (list: Y.Array<unknown>): boolean =>
    foresight.forbids(list, null, "add") || foresight.forbids(list, null, "remove");
  return isFixed(row) && !isFixed(type!);
}
