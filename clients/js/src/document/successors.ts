// The client IDs under which edits are reapplied. The hub derives them too (src/room/write/successors.cpp).
import * as Y from "yjs";

/** How many successors in a row may be unused. One stays unused if the hub rejects all of its edits. */
const UNUSED_MAX = 4;

export const successorOf = (client: number): number =>
  (Math.imul(client % 2 ** 32, 1664525) + 1013904223) >>> 0;

const predecessorOf = (client: number): number => Math.imul(client - 1013904223, 4276115653) >>> 0;

/** The clients that are `used` and of which `client` is a successor. */
export const predecessorsOf = (client: number, used: (client: number) => boolean): number[] =>
  successorsOf(client, used, predecessorOf);

/** The successors of `client` that are `used`, oldest first. */
export function successorsOf(
  client: number,
  used: (client: number) => boolean,
  step = successorOf,
): number[] {
  const found = [];
  for (let next = step(client), unused = 0; unused < UNUSED_MAX; next = step(next)) {
    unused = used(next) ? 0 : unused + 1;
    if (unused === 0) found.push(next);
  }
  return found;
}

/** Whether a client of `update` has a successor that is `used`. */
export function isReapplied(update: Uint8Array, used: (client: number) => boolean): boolean {
  return [...Y.parseUpdateMeta(update).from.keys()].some(
    (client) => successorsOf(client, used).length > 0,
  );
}
