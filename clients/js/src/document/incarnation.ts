// Which incarnation of an object a document is a copy of: at its URL there may be another object by
// the time a kept document comes back. The document says it itself, by a mark: a client that never
// wrote anything, whose id is made of URL and incarnation. So every storage keeps it, and no root
// shows it. It is not sent to the hub.
import * as Y from "yjs";
import { emptied, updateOf } from "./updates.js";

/** The ids of marks begin here. Yjs draws those of clients below 2^32, Syncline's programs below 2^52. */
const MARKS = 2 ** 52;
/** Below this unit of an id is the incarnation, above it the URL. */
const URLS = 2 ** 32;

export const isMark = (client: number): boolean => client >= MARKS;

function markOf(url: string, incarnation: string): number {
  return MARKS + (hash(url) % 2 ** 20) * URLS + hash(incarnation);
}

/** FNV-1a, 32 bits. */
export function hash(text: string): number {
  let all = 0x811c9dc5;
  for (let at = 0; at < text.length; ++at) all = Math.imul(all ^ text.charCodeAt(at), 0x01000193) >>> 0;
  return all;
}

/**
 * What a document is marked with, too, that has something the room refused. Should its page end before
 * it starts anew, the next one does: the room has nothing where that stands.
 */
const REFUSED = "refused";

export function markRefused(doc: Y.Doc, url: string, origin: unknown): void {
  mark(doc, url, REFUSED, origin);
}

export function hasRefused(doc: Y.Doc, url: string): boolean {
  return doc.store.clients.has(markOf(url, REFUSED));
}

/** Makes the document one of this incarnation. */
export function mark(doc: Y.Doc, url: string, incarnation: string, origin: unknown): void {
  const client = markOf(url, incarnation);
  if (doc.store.clients.has(client)) return;
  const tag = incarnation.slice(baseOf(incarnation).length, TAG_MARKS_MAX);
  const clients = [client, ...Array.from(tag, (letter, at) => tagMarks(url) + at * LETTERS + letter.charCodeAt(0))];
  Y.applyUpdate(doc, emptied(clients.map((client) => ({ client, from: 0, to: 1 }))), origin);
}

/** The mark in the first state of an object that was created from a copy of this incarnation. Only this mark is sent to the hub. */
export const successorMark = (url: string, incarnation: string): number => markOf(`${url} successor`, incarnation);

/** A compaction changes the incarnation from `BASE` or `BASE.TAG` to `BASE.` and a new tag. */
export const baseOf = (incarnation: string): string => incarnation.split(".", 1)[0]!;

/** The hub needs the whole incarnation for `id_map`, so each letter after the base has a mark too. */
const tagMarks = (url: string): number => MARKS + (hash(`${url} tag`) % 2 ** 20) * URLS;
const LETTERS = 2 ** 16;
const TAG_MARKS_MAX = 256;

/** The incarnation with this base that the document is marked with, or "". */
export function markedIncarnation(doc: Y.Doc, url: string, base: string): string {
  const first = tagMarks(url);
  const marks = [...doc.store.clients.keys()].filter((client) => client >= first && client < first + URLS).sort((a, b) => a - b);
  const incarnation = base + String.fromCharCode(...marks.map((client) => client % LETTERS));
  return doc.store.clients.has(markOf(url, incarnation)) ? incarnation : "";
}

/** Whether what these clients wrote is from this URL, but from other incarnations only. */
export function isOfAnother(clients: Iterable<number>, url: string, incarnation: string): boolean {
  const own = markOf(url, incarnation);
  const isOfUrl = (client: number): boolean => Math.floor(client / URLS) === Math.floor(own / URLS);
  const ofUrl = [...clients].filter((client) => isOfUrl(client) && client !== markOf(url, REFUSED));
  return ofUrl.length > 0 && !ofUrl.includes(own);
}

/** The document's clocks, as far as others may know them. */
export function clocksOf(doc: Y.Doc): Map<number, number> {
  return new Map([...Y.decodeStateVector(Y.encodeStateVector(doc))].filter(([client, clock]) => !isMark(client) || clock > 1));
}

/** What the document has beyond a state vector, all of it without one, for others. */
export function stateOf(doc: Y.Doc, since?: Uint8Array): Uint8Array {
  return unmarked(Y.encodeStateAsUpdate(doc, since));
}

/**
 * Whether an update may have marks, by its bytes alone: each keystroke is looked at. Their ids are the
 * only ones of eight bytes whose last is 8 to 15.
 */
function mayHaveMarks(update: Uint8Array): boolean {
  for (let last = 7; last < update.length; ) {
    let first = last;
    while (first > 0 && last - first <= 7 && update[first - 1]! >= 0x80) --first;
    if (last - first === 7 && update[last]! >> 3 === 1) return true;
    // The next such ID cannot begin before `first`, so most bytes are not read.
    last = Math.max(last + 1, first + 7);
  }
  return false;
}

/**
 * An update without the marks that a copied document brought. Others' updates have some, too, where
 * another Yjs client opened a kept document at the hub.
 */
export function unmarked(update: Uint8Array): Uint8Array {
  if (!mayHaveMarks(update)) return update;
  const { structs, ds } = Y.decodeUpdate(update);
  // One unit with nothing under it: whoever else has such an id wrote more.
  const isAll = (client: number): boolean =>
    structs.every(({ id, length, constructor }) => id.client !== client || (constructor === Y.GC && id.clock + length === 1)) &&
    (ds.clients.get(client) ?? []).every(({ clock, len }) => clock + len === 1);
  const clients = new Set([...structs.map(({ id }) => id.client), ...ds.clients.keys()]);
  const marks = new Set([...clients].filter((client) => isMark(client) && isAll(client)));
  if (marks.size === 0) return update;
  for (const client of marks) ds.clients.delete(client);
  return updateOf(structs.filter(({ id }) => !marks.has(id.client)), ds);
}
