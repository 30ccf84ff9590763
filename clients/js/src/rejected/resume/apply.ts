// Repeats a rejected edit on the current document.
import * as Y from "yjs";
import { SynclineError } from "../../base/error.js";
import { isTuple } from "../../document/content.js";
import { newTotalKey } from "../../document/counter_totals.js";
import { units } from "../../document/difference.js";
import { fromTyped, isTyped } from "../../document/json.js";
import { Paths } from "../../document/paths.js";
import { itemAt, structsIn } from "../../document/updates.js";
import { CURRENT, hashOf, valueOf } from "../../document/version.js";
import type { Type } from "../../document/version.js";
import { WriteLog } from "../../writing/write_log.js";
import { isKeyed } from "./keyed_records.js";
import type { Bound, MemberEdit, Patch, PatchNode, Splice, StoredId, TextEdit } from "./patch.js";
import { removalSearch } from "./removed_elements.js";
import { ambiguous, CANNOT, Target, textChanged, unclear } from "./target.js";

/** The new IDs of both halves of each move. */
type Halves = Record<"from" | "to", Map<string, Y.ID>>;

const outdatedMove = (): SynclineError =>
  new SynclineError(
    409,
    "moved_meanwhile",
    `${CANNOT} an element that it moves has since been changed, moved or removed`,
  );

/** Must run in a transaction that a SynclineError takes back. */
export function applyPatch(patch: Patch, doc: Y.Doc): void {
  if (patch.isOutdated) throw outdatedMove();
  const halves: Halves = { from: new Map(), to: new Map() };
  const visit = (node: PatchNode, parent?: Target): void => {
    const target = new Target(doc, node, parent);
    if (node.isWithdrawn && target.isMissing) return;
    for (const edit of node.members ?? []) editMember(edit, target);
    const hashes = new Map<unknown, string>();
    for (const splice of node.splices ?? []) editList(splice, target, halves, hashes);
    for (const edit of node.text ?? []) editText(edit, node.text!, target);
    for (const lookup of node.removals ?? []) {
      if (!lookup) throw ambiguous(`an element of ${target.pointer}`);
      const element = target.findElement(lookup);
      if (element && !isKeyed(lookup.identity)) throw unclear(target.pointer);
      if (element) (element.list as Y.Array<unknown>).delete(new Paths(doc).indexOf(element.id));
    }
    for (const child of node.children) visit(child, target);
  };
  for (const root of patch.roots) visit(root);
  for (const [move, to] of halves.to)
    if (halves.from.has(move)) WriteLog.of(doc).moves.copied(halves.from.get(move)!, to);
}

function editMember(edit: MemberEdit, target: Target): void {
  const type = target.require();
  const at = `${target.pointer}/${edit.key}`;
  if (!(type instanceof Y.Map)) {
    const node = type as Y.XmlElement;
    return "value" in edit
      ? node.setAttribute(edit.key, fromTyped(edit.value, at) as string)
      : node.removeAttribute(edit.key);
  }
  if (edit.type === "delete") return type.delete(edit.key);
  if (edit.type === "add") return addMember(type, edit.key, edit.value, at);
  // A total of its own, since the writer's may have grown since.
  if (edit.type === "count") return void type.set(newTotalKey(), edit.amount);
  if (edit.was !== undefined && target.isCopy && CURRENT.json(type.get(edit.key)) !== edit.was)
    throw textChanged(at);
  type.set(edit.key, fromTyped(edit.value, at));
}

/** The writer saw no value here, so a container that another client has made meanwhile stays. */
function addMember(map: Y.Map<unknown>, key: string, value: unknown, at: string): void {
  const now = valueOf(CURRENT.member(map, key));
  const {
    $type = "",
    entries = {},
    values = [],
  } = (isTyped(value) ? value : {}) as { $type?: string; entries?: object; values?: unknown[] };
  // Two positions must not become one list of both.
  const isPosition =
    now instanceof Y.Array && values.length > 1 && values.length === now.length && isTuple(values);
  if ($type === "map" && now instanceof Y.Map)
    for (const [name, entry] of Object.entries(entries))
      addMember(now, name, entry, `${at}/${name}`);
  else if ($type === "array" && now instanceof Y.Array && !isPosition)
    now.push(values.map((each) => fromTyped(each, at)));
  else if (
    isWriting(now) &&
    /^(text|xml)/.test($type) &&
    hashOf(CURRENT.typed(now)) !== hashOf(value)
  )
    throw textChanged(at);
  else map.set(key, fromTyped(value, at));
}

const isWriting = (value: unknown): boolean =>
  (value instanceof Y.Text || value instanceof Y.XmlFragment) && value.length > 0;

/** The index before or behind a unit, or undefined if `type` does not have it. */
function indexAt(type: Type, unit: StoredId, side: "before" | "behind"): number | undefined {
  const id = Y.createID(...unit);
  const item = itemAt(type.doc!, id);
  return item?.parent === type
    ? new Paths(type.doc!).indexOf(id) + Number(side === "behind" && !item.deleted)
    : undefined;
}

/**
 * The index of an insertion, or undefined if `type` lacks its left neighbour. It goes behind what this document has
 * inserted there, up to its bound. Keys that were rejected one by one have the same neighbours, and so keep their order.
 */
function indexBehind(type: Type, left: StoredId | null, bound: Bound): number | undefined {
  const start = left ? indexAt(type, left, "behind") : 0;
  const end = bound === "end" ? type._length : bound && indexAt(type, bound, "before");
  if (start === undefined || end === undefined) return start;
  let index = 0;
  for (let item = type._start; item && index < end; item = item.right) {
    if (item.deleted || !item.countable) continue;
    if (index + item.length > start && item.id.client !== type.doc!.clientID) break;
    index += item.length;
  }
  return Math.max(start, Math.min(index, end));
}

/** A splice goes to where its removed elements are now, nearest to where they were. An element that has changed stays. */
function editList(
  splice: Splice,
  target: Target,
  halves: Halves,
  hashes: Map<unknown, string>,
): void {
  const { index, left, bound, removed, inserted } = splice;
  const list = target.require() as Y.Array<unknown>;
  const isXml = (list as Type) instanceof Y.XmlFragment;
  let at =
    (isXml ? indexBehind(list, left, removed.length > 0 ? undefined : bound) : undefined) ??
    Math.min(index, list.length);
  const sources = removed.some(({ move }) => move) ? CURRENT.elements(list) : [];
  const replaces = removed.length === inserted.length && !isXml;
  const find = removalSearch(list, splice, target.pointer, hashes);
  for (const element of removed) {
    const { move } = element;
    const found = find(element, at);
    if (found < 0 && move) throw outdatedMove();
    if (found < 0 && replaces)
      throw new SynclineError(
        404,
        "not_found",
        `${CANNOT} the element that it replaces in ${target.pointer} was changed or removed`,
      );
    if (found < 0) continue;
    const [source] = sources.splice((at = found), 1);
    if (move) halves.from.set(move, source!.id);
    list.delete(at);
  }
  if (inserted.length > 0)
    list.insert(
      at,
      inserted.map(({ value }) => fromTyped(value, target.pointer)),
    );
  const copies = inserted.some(({ move }) => move) ? CURRENT.elements(list) : [];
  inserted.forEach(({ move }, offset) => move && halves.to.set(move, copies[at + offset]!.id));
}

/** Whether `edit` inserts at the end of its text, and does not replace the last characters. */
const appends = (edit: TextEdit, all: TextEdit[]): boolean =>
  "inserted" in edit && !edit.right && isAlone(edit, all);

/** A removal has the same index as the edit directly behind it. */
const isAlone = (edit: TextEdit, all: TextEdit[]): boolean =>
  all.every((other) => other === edit || other.index !== edit.index);

/** `all` are the edits of this text. src/object/resume/text_place.cpp has the rules for a text with other IDs. */
function editText(edit: TextEdit, all: TextEdit[], target: Target): void {
  const text = target.require() as Y.Text;
  if ("inserted" in edit) {
    const { left, right, bound } = edit;
    const anchored = target.isCopy
      ? undefined
      : (indexBehind(text, left, bound) ??
        (appends(edit, all) ? text.length : right && indexAt(text, right, "before")));
    const runs = edit.inserted.map(({ insert, attributes }) => ({
      insert: fromTyped(insert, target.pointer),
      attributes: { ...attributes },
    }));
    const retain = anchored ?? Math.min(edit.index, text.length);
    return text.applyDelta(retain > 0 ? [{ retain }, ...runs] : runs);
  }
  const { id, index, old, formats } = edit;
  const change = (at: number, length: number): void =>
    formats ? text.format(at, length, formats) : text.delete(at, length);
  if (indexAt(text, id, "before") === undefined) {
    const now = units(text);
    if (now.startsWith(old, index)) return change(index, old.length);
    // Only a whole removal is searched for, and no insertion may depend on its index.
    if (
      formats ||
      !isAlone(edit, all) ||
      all.some((other) => "inserted" in other && !appends(other, all))
    )
      throw textChanged(target.pointer);
    const found = now.indexOf(old);
    if (found < 0 || text._hasFormatting || found !== now.lastIndexOf(old))
      throw textChanged(target.pointer);
    return change(found, old.length);
  }
  // Others may have typed between these characters.
  const [client, clock] = id;
  for (const struct of structsIn(text.doc!, { client, clock, len: old.length })) {
    const first = Math.max(clock, struct.id.clock);
    if (!struct.deleted)
      change(
        indexAt(text, [client, first], "before")!,
        Math.min(clock + old.length, struct.id.clock + struct.length) - first,
      );
  }
}
