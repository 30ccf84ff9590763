// How a partial copy says which part of its object it has. src/access/view_mark.hpp explains it.
import * as Y from "yjs";
import { updateOf } from "./updates.js";
import type { Units } from "./updates.js";

const FIRST = 2 ** 52 - 2 ** 32;
const UNITS = 1_000_003;

/** The views of the old and the new document of a rebuild. */
export interface Views {
  before: string;
  now: string;
}

/** Whether a client whose units end at `end` is a view mark. */
export const isViewMark = (client: number, end: number): boolean =>
  end === UNITS && client >= FIRST && client < 2 ** 52;

/** Names the view of a copy with these clocks. It is "" for the whole object. */
export function viewOf(clocks: Iterable<[number, number]>): string {
  return [...clocks]
    .flatMap(([client, end]) => (isViewMark(client, end) ? [client - FIRST] : []))
    .sort()
    .join("+");
}

export function unitsOfView(view = ""): Units[] {
  return view === ""
    ? []
    : view.split("+").map((mark) => ({ client: FIRST + Number(mark), clock: 0, len: UNITS }));
}

export function viewOfDocument({ store }: Y.Doc): string {
  return viewOf(
    [...store.clients.keys()]
      .filter((client) => client >= FIRST)
      .map((client) => [client, Y.getState(store, client)]),
  );
}

/** The view that a resent state names in its delete set. */
export function viewOfUpdate(update: Uint8Array): string {
  return viewOf(
    [...Y.decodeUpdate(update).ds.clients].map(([client, [range]]) => [client, range?.len ?? 0]),
  );
}

/** Returns a resent state without its marks and deletions. In another view those would delete what was hidden. */
export function withoutView(update: Uint8Array): Uint8Array {
  return updateOf(
    Y.decodeUpdate(update).structs.filter(
      ({ id, length }) => !isViewMark(id.client, id.clock + length),
    ),
    { clients: new Map() },
  );
}
