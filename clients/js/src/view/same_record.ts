// Finds the live node for a write that was prepared on an earlier one.
import { sameKey } from "../document/content.js";
import type { ViewNode } from "./node.js";
import { occupant } from "./place.js";

/** The attached node in the place of `node`, unless that place is empty or belongs to a record with another key. */
export function sameRecord(node: ViewNode): ViewNode | undefined {
  if (node.attached) return node;
  const now = occupant(node);
  if (
    !now.attached ||
    Array.isArray(now.target) !== Array.isArray(node.target) ||
    sameKey(now.target, node.target) === false
  )
    return undefined;
  const parent = node.parent ?? node.former?.parent;
  return now.type === node.lastType && now.type ? now : parent && sameRecord(parent) && now;
}
