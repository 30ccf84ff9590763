// The client IDs under which edits are reapplied. The hub derives them too (src/room/write/successors.cpp).
import * as Y from "yjs";

/** How many successors in a row may be unused. One stays unused if the hub rejects all of its edits. */
const UNUSED_MAX = 4;

export const successorOf = (client: number): number => (Math.imul(client % 2 ** 32, 1664525) + 1013904223) >>> 0;

/** The successors of `client` that are `used`, oldest first. */
export function successorsOf(client: number, used: (client: number) => boolean): number[] {
  const found = [];
  for (let next = successorOf(client), unused = 0; unused < UNUSED_MAX; next = successorOf(next)) {
    unused = used(next) ? 0 : unused + 1;
    if (unused === 0) found.push(next);
  }
  return found;
}

/** Whether a client of `update` has a successor that is `used`. */
export function isReapplied(update: Uint8Array, used: (client: number) => boolean): boolean {
  return [...Y.parseUpdateMeta(update).from.keys()].some((client) => successorsOf(client, used).length > 0);
}
