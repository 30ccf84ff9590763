// A Yjs document as a tree of nodes. It reads Yjs's items directly: an update does not say of which
// type a root is, and opening a root as the wrong type would hide its content.
import { Tree } from "@syncline/client";
import type { OrderedEntries } from "@syncline/client";
import * as Y from "yjs";

export type Shared = Y.AbstractType<unknown>;

/** A long text is shown in pieces of at most this many characters, so that no row is costly. */
export const RUN_LENGTH = 2000;

const TEXT_CONTENT = [Y.ContentString, Y.ContentFormat, Y.ContentEmbed];
/** A root that begins with this many nested types is taken for a list. */
const EMBEDS_MAX = 64;

/** Characters of one line of a text that have the same formats. */
export class Run {
  constructor(
    readonly text: string,
    readonly formats: Record<string, unknown>,
  ) {}
}

export interface TreeNode {
  /** Stays the same while other clients insert before the node, except for runs. */
  readonly id: string;
  readonly parent: TreeNode | null;
  /** A root's name, a key, or the offset in a list or text. */
  readonly key: string | number;
  readonly value: unknown;
  /** Of a run that starts one of several lines, from 1. */
  readonly line?: number;
  /** Of an element of an ordered list or a tree: its index and depth, and its value without the position. */
  readonly ordered?: Pick<OrderedElement, "index" | "depth" | "value">;
}

export type SharedKind = "map" | "list" | "text" | "xml" | "element" | "empty";

export function isShared(value: unknown): value is Shared {
  return value instanceof Y.AbstractType;
}

/** A JSON object or array, which Yjs stores as one value. */
export function isPlainContainer(value: unknown): value is Record<string, unknown> {
  const isSpecial = isShared(value) || value instanceof Run || value instanceof Uint8Array || value instanceof Y.Doc;
  return typeof value === "object" && value !== null && !isSpecial;
}

export function* liveItems(type: Shared): Generator<Y.Item> {
  for (let item = type._start; item; item = item.right) if (!item.deleted) yield item;
}

export function lastValue(item: Y.Item): unknown {
  return item.content.getContent()[item.length - 1];
}

export function* liveEntries(type: Shared): Generator<[string, unknown]> {
  for (const [key, item] of type._map) if (!item.deleted) yield [key, lastValue(item)];
}

function rootKind(root: Shared): SharedKind {
  let kind: SharedKind | undefined;
  let visited = 0;
  for (const { content } of liveItems(root)) {
    if (!(content instanceof Y.ContentType))
      return TEXT_CONTENT.some((type) => content instanceof type) ? "text" : "list";
    kind ??= content.type instanceof Y.XmlFragment || content.type instanceof Y.XmlText ? "xml" : "list";
    // A text may begin with embedded types.
    if (kind === "xml" || ++visited === EMBEDS_MAX) break;
  }
  return kind ?? (root._map.size > 0 || root instanceof Y.Map ? "map" : "empty");
}

export function kindOf(type: Shared): SharedKind {
  if (!type._item) return rootKind(type);
  if (type instanceof Y.XmlElement) return "element";
  if (type instanceof Y.XmlFragment) return "xml";
  if (type instanceof Y.Text) return "text";
  return type instanceof Y.Map ? "map" : "list";
}

/** The characters of a text without formats or embeds; null for other values and beyond `limit`. */
export function plainText(value: unknown, limit: number): string | null {
  if (!isShared(value) || kindOf(value) !== "text" || value._length > limit) return null;
  let text = "";
  for (const { content } of liveItems(value)) {
    if (!(content instanceof Y.ContentString)) return null;
    text += content.str;
  }
  return text;
}

export function hasChildren(value: unknown): boolean {
  if (isPlainContainer(value)) return Array.isArray(value) ? value.length > 0 : Object.keys(value).length > 0;
  if (!isShared(value)) return false;
  if (!liveEntries(value).next().done) return true;
  const text = plainText(value, RUN_LENGTH);
  return text === null ? value._length > 0 : text.includes("\n");
}

/** The members of a Yjs map or a JSON object; null for other values. */
function membersOf(value: unknown): Iterable<[string, unknown]> | null {
  if (isShared(value)) return kindOf(value) === "map" ? liveEntries(value) : null;
  return isPlainContainer(value) && !Array.isArray(value) ? Object.entries(value) : null;
}

export interface OrderedElement {
  id: string;
  /** The map that holds the position and the value. */
  entry: unknown;
  value: unknown;
  /** "2" at the top level, and "2.0" for that node's first child. */
  index: string;
  /** 0 at the top level. */
  depth: number;
}

/** A longer index keeps only its end. */
const INDEX_LENGTH_MAX = 40;

/**
 * The elements of an OrderedList or the nodes of a Tree, in their order; null for other values. Nothing
 * in a document marks those, so it is any map whose members all have a `value`, at most a `position` beside it,
 * and at least one position among them.
 */
export function orderedElements(list: unknown): OrderedElement[] | null {
  const entries: OrderedEntries<Omit<OrderedElement, "index" | "depth">> = Object.create(null);
  let hasPosition = false;
  for (const [id, entry] of membersOf(list) ?? []) {
    const fields = new Map<string, unknown>();
    for (const [key, value] of membersOf(entry) ?? []) {
      if (key !== "position" && key !== "value") return null;
      fields.set(key, value);
    }
    const position = fields.get("position") ?? "";
    if (!fields.has("value") || typeof position !== "string") return null;
    hasPosition ||= position !== "";
    entries[id] = { position, value: { id, entry, value: fields.get("value") } };
  }
  if (!hasPosition) return null;
  const tree = new Tree(Object.freeze(entries));
  const elements: OrderedElement[] = [];
  const below = (id: string | null, prefix: string, depth: number): OrderedElement[] =>
    tree.children(id).map((child, at) => ({ ...tree.at(child), index: prefix + at, depth })).reverse();
  for (const waiting = below(null, "", 0); waiting.length > 0; ) {
    const element = waiting.pop()!;
    elements.push(element);
    const prefix = element.index.length > INDEX_LENGTH_MAX ? `…${element.index.slice(-INDEX_LENGTH_MAX)}` : element.index;
    for (const child of below(element.id, `${prefix}.`, element.depth + 1)) waiting.push(child);
  }
  return elements;
}

export function rootsOf(doc: Y.Doc): TreeNode[] {
  const roots = [...doc.share.keys()]
    .sort()
    .map((key) => ({ id: JSON.stringify(key), parent: null, key, value: doc.share.get(key)! }));
  // The client opens `data` in every object.
  return roots.filter(({ key, value }) => key !== "data" || roots.length === 1 || hasChildren(value));
}

const sortedKeys = new WeakMap<Shared, string[]>();

/** All keys that the type ever had. Yjs only appends to them, so the order is cheap to maintain. */
function keysOf(type: Shared): string[] {
  const known = sortedKeys.get(type) ?? [];
  if (known.length === type._map.size) return known;
  const keys = known.concat([...type._map.keys()].slice(known.length)).sort();
  sortedKeys.set(type, keys);
  return keys;
}

function member(parent: TreeNode, key: string | number, value: unknown): TreeNode {
  return { id: `${parent.id}/${String(key).length}:${key}`, parent, key, value };
}

/** Where the piece of `text` that starts at `from` ends: after a line, or after RUN_LENGTH. */
function pieceEnd(text: string, from: number): number {
  const piece = text.slice(from, from + RUN_LENGTH);
  const splitsPair = piece.length === RUN_LENGTH && /[\ud800-\udbff]/.test(piece.at(-1)!);
  return from + (piece.indexOf("\n") + 1 || piece.length - Number(splitsPair));
}

/** Appends the elements, runs and embeds of `type` to `nodes`. */
function addSequence(parent: TreeNode, type: Shared, nodes: TreeNode[]): void {
  let offset = 0;
  let formats: Record<string, unknown> = {};
  let text = "";
  let line = 1;
  let startsLine = true;
  const addRuns = (): void => {
    for (let from = 0; from < text.length; ) {
      const piece = text.slice(from, pieceEnd(text, from));
      nodes.push({
        id: `${parent.id}/run${nodes.length}`,
        parent,
        key: offset,
        value: new Run(piece, formats),
        ...(startsLine && (line > 1 || text.includes("\n")) && { line }),
      });
      startsLine = piece.endsWith("\n");
      line += Number(startsLine);
      from += piece.length;
      offset += piece.length;
    }
    text = "";
  };
  for (const { content, id } of liveItems(type)) {
    if (content instanceof Y.ContentString) {
      text += content.str;
      continue;
    }
    addRuns();
    if (content instanceof Y.ContentFormat) {
      const { [content.key]: _replaced, ...others } = formats;
      formats = content.value === null ? others : { ...others, [content.key]: content.value };
    } else {
      content
        .getContent()
        .forEach((value, at) =>
          nodes.push({ id: `${parent.id}/${id.client}-${id.clock + at}`, parent, key: offset++, value }),
        );
    }
  }
  addRuns();
}

/** The keys or attributes of a node in sorted order, then its sequence. An ordered list has its own order. */
export function childrenOf(node: TreeNode): TreeNode[] {
  const { value } = node;
  const elements = orderedElements(value);
  if (elements) return elements.map(({ id, entry, ...ordered }) => ({ ...member(node, id, entry), ordered }));
  if (Array.isArray(value)) return value.map((element, index) => member(node, index, element));
  if (isPlainContainer(value)) return Object.entries(value).map(([key, element]) => member(node, key, element));
  if (!isShared(value)) return [];
  const nodes: TreeNode[] = [];
  for (const key of keysOf(value)) {
    const item = value._map.get(key)!;
    if (!item.deleted) nodes.push(member(node, key, lastValue(item)));
  }
  addSequence(node, value, nodes);
  return nodes;
}

/** The node with the same ID in `doc` as it is now, or null if it is gone. */
export function findAgain(doc: Y.Doc, node: TreeNode): TreeNode | null {
  const parent = node.parent && findAgain(doc, node.parent);
  const siblings = node.parent ? parent && childrenOf(parent) : rootsOf(doc);
  return siblings?.find(({ id }) => id === node.id) ?? null;
}

export interface Location {
  root: string;
  /** A JSON pointer. */
  path: string;
}

export function pointerStep(key: string | number): string {
  return `/${String(key).replaceAll("~", "~0").replaceAll("/", "~1")}`;
}

/** A run has the location of its text. */
export function locationOf({ parent, key, value }: TreeNode): Location {
  if (!parent) return { root: String(key), path: "" };
  const { root, path } = locationOf(parent);
  return { root, path: value instanceof Run ? path : path + pointerStep(key) };
}

/** "/title" in the root `data`, and "ROOT:/0" in others, as the hub's messages have it. */
export function printLocation({ root, path }: Location): string {
  if (!path) return root;
  return root === "data" ? path : `${root}:${path}`;
}
