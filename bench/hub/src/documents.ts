// The updates that the jobs send, made with Yjs.
import * as Y from "yjs";

/** Stands once in each small update, so that updates can be counted in a merged frame. */
export const MARKER = "~mark~";

export function countMarkers(bytes: Buffer): number {
  let count = 0;
  for (let at = bytes.indexOf(MARKER); at >= 0; at = bytes.indexOf(MARKER, at + MARKER.length)) ++count;
  return count;
}

let nextClientId = 2 ** 31;

/** `count` updates of about 40 bytes that set 100 keys of a map in turn, and the map's last value. */
export function mapUpdates(count: number): { updates: Uint8Array[]; content: unknown } {
  const doc = new Y.Doc();
  // Of two concurrent writes the higher client ID wins, and only the winner's value is delivered.
  doc.clientID = nextClientId++;
  const updates: Uint8Array[] = [];
  doc.on("update", (update) => updates.push(update));
  for (let i = 0; i < count; ++i) doc.getMap("data").set(`key${i % 100}`, `${MARKER}${i}`);
  return { updates, content: doc.getMap("data").toJSON() };
}

export function contentOf(state: Uint8Array): unknown {
  const doc = new Y.Doc();
  Y.applyUpdate(doc, state);
  return doc.getMap("data").toJSON();
}

export interface Table {
  state: Uint8Array;
  /** Each overwrites one field of one row. */
  edits: Uint8Array[];
}

/** An array of `rows` maps with five fields each. */
export function table(rows: number, editCount: number): Table {
  const doc = new Y.Doc();
  doc.clientID = 2917483021;
  const list = doc.getMap("data").set("rows", new Y.Array<Y.Map<unknown>>());
  const row = (i: number) =>
    new Y.Map<unknown>(Object.entries({ id: i, name: `row ${i}`, x: (i * 7919) % 1000, y: i % 97, done: i % 3 === 0 }));
  list.push(Array.from({ length: rows }, (_, i) => row(i)));
  const state = Y.encodeStateAsUpdate(doc);
  const edits: Uint8Array[] = [];
  doc.clientID += 1;
  doc.on("update", (update) => edits.push(update));
  for (let i = 0; i < editCount; ++i) list.get((i * 7919) % rows).set("name", `${MARKER}${i}`);
  return { state, edits };
}
