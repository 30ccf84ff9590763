// Values in one line. The cost depends on the length of the line, not on the size of the value,
// except that an ordered list must be sorted.
import * as Y from "yjs";
import { bytes } from "../../format";
import { clip, count } from "../text";
import { isPlainContainer, isShared, kindOf, liveEntries, liveItems, orderedElements, Run } from "./nodes";
import type { Shared } from "./nodes";

const LINE = 240;

function quoted(text: string, room: number): string {
  return JSON.stringify(clip(text, room));
}

/** The start of the characters in a text or an XML node, at any depth. */
function characters(type: Shared, room: number): string {
  let text = "";
  let visited = 0;
  for (const { content } of liveItems(type)) {
    if (text.length > room || ++visited > 2 * LINE) break;
    if (content instanceof Y.ContentString) text += content.str.slice(0, room + 1);
    if (!(content instanceof Y.ContentType)) continue;
    const gap = text && content.type instanceof Y.XmlElement ? " " : "";
    text += gap + characters(content.type, room - text.length);
  }
  return text;
}

function* elements(type: Shared): Generator<unknown> {
  for (const item of liveItems(type)) yield* item.content.getContent();
}

function joined<T>(parts: Iterable<T>, room: number, print: (part: T, room: number) => string): string {
  let text = "";
  for (const part of parts) {
    if (text) text += ", ";
    if (text.length >= room) return `${text}…`;
    text += print(part, room - text.length - 2);
  }
  return text;
}

function printEntry([key, value]: [string, unknown], room: number): string {
  return `${clip(key, 40)}: ${preview(value, room - key.length - 2)}`;
}

function previewShared(type: Shared, room: number): string {
  const kind = kindOf(type);
  if (kind === "map") return `{${joined(liveEntries(type), room, printEntry)}}`;
  if (kind === "list") return `[${joined(elements(type), room, preview)}]`;
  const text = characters(type, room);
  return text || kind === "text" ? quoted(text, room) : "";
}

export function preview(value: unknown, room = LINE): string {
  room = Math.max(room, 0);
  if (typeof value === "string") return quoted(value, Math.max(room, 12));
  if (value instanceof Run) return clip(value.text.replace(/\r?\n$/, ""), 4 * room);
  const ordered = orderedElements(value);
  if (ordered) return `[${joined(ordered, room, (element, rest) => preview(element.value, rest))}]`;
  if (isShared(value)) return previewShared(value, room);
  if (Array.isArray(value)) return `[${joined(value, room, preview)}]`;
  if (isPlainContainer(value)) return `{${joined(Object.entries(value), room, printEntry)}}`;
  if (value instanceof Y.Doc) return value.guid;
  if (value instanceof Uint8Array)
    return (
      Array.from(value.subarray(0, 16), (byte) => byte.toString(16).padStart(2, "0")).join(" ") +
      (value.length > 16 ? " …" : "")
    );
  return String(value);
}

/** The type and size of a container, or the formats of a run; "" for other values. */
export function typeLabel(value: unknown): string {
  if (value instanceof Run)
    return joined(Object.entries(value.formats), 60, (format, room) =>
      isFlag(format[1]) ? format[0] : printEntry(format, room),
    );
  if (value instanceof Y.Doc) return "subdocument";
  if (value instanceof Uint8Array) return `binary, ${bytes(value.length)}`;
  const ordered = orderedElements(value);
  if (ordered?.some(({ index }) => index.includes("."))) return `tree, ${count(ordered.length, "node")}`;
  if (ordered) return `ordered list, ${count(ordered.length, "item")}`;
  if (isPlainContainer(value)) return "JSON";
  if (!isShared(value)) return "";
  const kind = kindOf(value);
  if (kind === "empty") return kind;
  if (kind === "text") return `text, ${count(value._length, "char")}`;
  if (kind === "list") return `list, ${count(value._length, "item")}`;
  if (kind !== "map") return `${kind}, ${count(value._length, "node")}`;
  let keys = 0;
  for (const item of value._map.values()) keys += Number(!item.deleted);
  return `map, ${count(keys, "key")}`;
}

/** Quill writes a mark without parameters as `true`, and ProseMirror as `{}`. */
function isFlag(format: unknown): boolean {
  return format === true || (isPlainContainer(format) && Object.keys(format).length === 0);
}

/** "<paragraph>" for an XML element, else "". */
export function tagOf(value: unknown): string {
  return value instanceof Y.XmlElement ? `<${clip(value.nodeName, 60)}>` : "";
}
