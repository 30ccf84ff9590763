// Converts assigned values to the Yjs kinds that are stored at their place, or beside it.
import * as Y from "yjs";
import { isText, units } from "../difference.js";
import { convert, isContainer, isPlain, plain, toPlain, unshareable } from "../json.js";
import type { Conversion } from "../json.js";
import type { MapNode } from "../view/map_node.js";
import { nodeOf } from "../view/node.js";
import type { ViewNode } from "../view/node.js";
import { equal, isScalar } from "./content.js";
import { contentOfTyped, fromTyped, isTyped } from "./typed.js";
import type { TypedForm } from "./typed.js";

/** How many siblings show the kinds of a new value. */
export const SIBLINGS_MAX = 8;

/** How many members of a map have to be all maps, or all plain, for a new one to take their kinds. */
const MEMBERS_MAX = 4;

type Shared = Pick<Y.AbstractType<unknown>, "_item">;

/** The values in the place of `type` in neighbouring records, nearest first. */
function cousinsOf({ _item: item }: Shared): unknown[] {
  if (!item) return [];
  if (item.parentSub !== null) return membersOf(cousinsOf(item.parent as Shared), item.parentSub);
  const found = [];
  for (let step = 0, { left, right } = item; step < SIBLINGS_MAX; ++step, left = left?.left ?? null, right = right?.right ?? null) {
    for (const near of [left, right]) if (near && !near.deleted) found.push(near.content.getContent()[0]);
  }
  return found.length > 0 ? found : modelsForElement(item.parent as Shared);
}

function membersOf(maps: readonly unknown[], key: string): unknown[] {
  return maps.flatMap((map) => (map instanceof Y.Map && map.has(key) ? [map.get(key)] : []));
}

function elementsOf(lists: readonly unknown[]): unknown[] {
  return lists.flatMap((list) => (list instanceof Y.Array ? list.slice(0, Math.min(list.length, SIBLINGS_MAX)) : [])).slice(0, 2 * SIBLINGS_MAX);
}

/** The values that show the kinds of the first element of `list`. */
export function modelsForElement(list: Shared): unknown[] {
  return elementsOf(cousinsOf(list));
}

/** The values that show the kinds of the container `given`, as the new member `key` of `node`. */
export function modelsForMember(node: MapNode, key: string, given: object): unknown[] {
  const map = node.type!;
  const cousins = membersOf(cousinsOf(map), key);
  if (cousins.length > 0 || !map._item) return cousins;
  const members = [];
  for (const name of node.keys()) if (members.push(map.get(name)) === MEMBERS_MAX) break;
  if (members.every((value) => value instanceof Y.Map)) return members;
  return members.every(isContainer) ? [Array.isArray(given) ? [] : {}] : [];
}

/** Returns the JSON content of a view, a typed form or XML. Its parts may need opening again. */
export function open(value: unknown): unknown {
  if (isScalar(value)) return value;
  const node = nodeOf(value);
  if (node) return node.target;
  if (value instanceof Y.AbstractType) return value.doc ? plain(value) : value;
  return isTyped(value) ? contentOfTyped(value) : value;
}

/** Whether `given` is a typed form, and not data that replaces other data with a "$type". */
export function isTypedOver(given: unknown, stored: unknown): given is TypedForm {
  if (nodeOf(given) || !isTyped(given)) return false;
  return !(stored instanceof Y.Map ? stored.has("$type") : isPlain(stored) && "$type" in stored);
}

export function isXml(value: unknown): value is Y.XmlFragment | Y.XmlText {
  return value instanceof Y.XmlFragment || value instanceof Y.XmlText;
}

/** A new text with the content of `delta`. */
export function textOf(delta: unknown[]): Y.Text {
  const text = new Y.Text();
  text.applyDelta(delta);
  return text;
}

export class Kinds {
  /** The views that will contain the values, and the containers that are being converted. */
  readonly ancestors: Set<object>;

  constructor(private readonly holder: ViewNode) {
    this.ancestors = new Set(holder.lineage());
  }

  /** Reads a part of an assigned value. A view returns a live text where programs see a string. */
  part(holder: object, key: string | number): unknown {
    const node = nodeOf(holder);
    return this.holder.tree.takePreserved(node ? node.member(key) : Reflect.get(holder, key));
  }

  /** Converts a value that has no place yet. It is stored like the first of `siblings` that has its shape. */
  convert(given: unknown, at: string, siblings: readonly unknown[] = []): unknown {
    if (typeof given === "string") return isText(siblings.find((each) => typeof each === "string" || isText(each))) ? new Y.Text(given) : given;
    if (!isContainer(given)) return convert(this.holder.tree.takePreserved(given), at, { ancestors: this.ancestors, part: this.part });
    if (isTypedOver(given, siblings[0])) return fromTyped(given, at);
    const node = nodeOf(given);
    // A view brings its own kinds.
    if (node) return node.lastType ? this.parts(given, at, (value, _, path) => this.convert(value, path)) : this.plain(given, at);

    const isList = Array.isArray(given);
    const alike = siblings.filter((each) => (isContainer(each) ? Array.isArray(each) === isList : each instanceof (isList ? Y.Array : Y.Map)));
    if (isContainer(alike[0]) && !hasSharedType(given, new Set())) return this.plain(given, at);
    if (isList) {
      const elements = elementsOf(alike);
      return this.parts(given, at, (value, _, path) => this.convert(value, path, elements));
    }
    return this.parts(given, at, (value, key, path) => this.convert(value, path, isScalar(value) && typeof value !== "string" ? [] : membersOf(alike, key as string)));
  }

  /** Converts a value that takes over from `stored`, as the same record. */
  convertOver(given: unknown, at: string, stored: unknown): unknown {
    if (typeof given === "string" && (isText(stored) || isXml(stored))) {
      if (given === stored.toString() || (isText(stored) && given === units(stored))) return stored.clone();
      if (isXml(stored)) throw unshareable("a string", at, "XML is stored there; assign its typed form, or use replace()");
    }
    if (!isContainer(given) || isTypedOver(given, stored)) return this.convert(given, at, [stored]);
    // Only shared containers can hold a shared type.
    if (isContainer(stored)) return !nodeOf(given) && hasSharedType(given, new Set()) ? this.convert(given, at) : this.plain(given, at);
    if (nodeOf(given)) return this.convert(given, at);
    if (stored instanceof Y.Map && !Array.isArray(given)) return this.parts(given, at, (value, key, path) => this.convertOver(value, path, stored.get(key as string)));
    return stored instanceof Y.Array && equal(stored, given, open) ? stored.clone() : this.convert(given, at, [stored]);
  }

  /** Converts a value that is stored as plain JSON, or inside it. */
  plain(given: unknown, at: string): unknown {
    return toPlain(given, at, nodeOf(given) !== undefined, this.ancestors);
  }

  private parts(container: object, at: string, each: (value: unknown, key: string | number, at: string) => unknown): unknown {
    const conversion: Conversion = { ancestors: this.ancestors, part: (holder, key, path) => each(this.part(holder, key), key, path) };
    return convert(container, at, conversion);
  }
}

function hasSharedType(value: unknown, seen: Set<object>): boolean {
  if (value instanceof Y.AbstractType || isTyped(value)) return true;
  return isContainer(value) && seen.size < seen.add(value).size && Object.values(value).some((part) => hasSharedType(part, seen));
}
