// The texts of a document that a search reads. It equals src/query/searched_texts.cpp.
import * as Y from "yjs";
import { isMap } from "./order.js";

/** For each root, its maps and lists with their strings. A live text or an editor's node is a list of its blocks. */
export type TextTree = Record<string, unknown>;

export function textTreeOf(doc: Y.Doc): TextTree {
  return Object.fromEntries(Array.from(doc.share, ([name, root]) => [name, treeOf(root)]));
}

/** It reads the items, since a root that the program has not opened has no kind. */
function treeOf(type: unknown): unknown {
  if (!(type instanceof Y.AbstractType)) return type instanceof Y.Doc ? null : type;
  if (type instanceof Y.XmlHook) return null;
  if (type instanceof Y.Map || (type.constructor === Y.AbstractType && !type._start))
    return Object.fromEntries(
      [...type._map]
        .filter(([, item]) => !item.deleted)
        .map(([key, { content }]) => [key, treeOf(content.getContent().at(-1))]),
    );
  const parts: unknown[] = [];
  let run = "";
  for (let item = type._start; item; item = item.right) {
    if (item.deleted || !item.countable) continue;
    const { content } = item;
    const embedded = type instanceof Y.Text && content instanceof Y.ContentType && content.type;
    // Lexical puts such a map before each run of equally formatted characters.
    if (embedded instanceof Y.Map && embedded.get("__type") === "text") continue;
    if (content instanceof Y.ContentString) {
      run += content.str;
      continue;
    }
    if (run) parts.push(run);
    run = "";
    if (!(content instanceof Y.ContentEmbed || embedded instanceof Y.Map))
      for (const each of content.getContent()) parts.push(treeOf(each));
  }
  return run ? [...parts, run] : parts;
}

/** Appends the strings of JSON to `found`. Equal content gives an equal order. */
export function stringsIn(value: unknown, found: string[] = []): string[] {
  if (typeof value === "string" && value) found.push(value);
  else if (Array.isArray(value)) for (const item of value) stringsIn(item, found);
  else if (isMap(value)) for (const key of Object.keys(value).sort()) stringsIn(value[key], found);
  return found;
}
