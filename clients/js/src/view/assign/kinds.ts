// Converts assigned values to the Yjs kinds that are stored at their place, or beside it.
import * as Y from "yjs";
import { unshareable } from "../../base/error.js";
import { equal, isScalar, sameKey } from "../../document/content.js";
import { isText, units } from "../../document/difference.js";
import {
  contentOfTyped,
  convert,
  fromTyped,
  isContainer,
  isPlain,
  isTyped,
  plain,
  toPlain,
} from "../../document/json.js";
import type { Conversion, TypedForm } from "../../document/json.js";
import { recordKey, RecordsByKey } from "../../document/record_keys.js";
import { wordEdits } from "../../document/words.js";
import type { MapNode } from "../map_node.js";
import { nodeOf } from "../node.js";
import type { ViewNode } from "../node.js";
import { readings } from "../readings.js";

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
  for (
    let step = 0, { left, right } = item;
    step < SIBLINGS_MAX;
    ++step, left = left?.left ?? null, right = right?.right ?? null
  ) {
    for (const near of [left, right])
      if (near && !near.deleted) found.push(near.content.getContent()[0]);
  }
  return found.length > 0 ? found : modelsForElement(item.parent as Shared);
}

function membersOf(maps: readonly unknown[], key: string): unknown[] {
  const members: unknown[] = [];
  for (const map of maps) if (map instanceof Y.Map && map.has(key)) members.push(map.get(key));
  return members;
}

function elementsOf(lists: readonly unknown[]): unknown[] {
  return lists
    .flatMap((list) =>
      list instanceof Y.Array ? list.slice(0, Math.min(list.length, SIBLINGS_MAX)) : [],
    )
    .slice(0, 2 * SIBLINGS_MAX);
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
  /** The list elements that were copied, each with its copy or that one's ID. */
  readonly copies: [source: Y.ID, copy: Y.ID | Y.AbstractType<unknown>][] = [];
  /** The new records that have a key, but no source. */
  readonly fresh: object[] = [];
  /** The records in the new lists, unless those are part of a copied element. */
  readonly listed: object[] = [];
  /** Finds the removed record that has the key of a new one. */
  recordFor: ((given: object) => ViewNode | undefined) | null = null;
  /** The list element whose copy is being made. */
  private outer: Y.AbstractType<unknown> | null = null;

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
    if (typeof given === "string")
      return isText(siblings.find((each) => typeof each === "string" || isText(each)))
        ? new Y.Text(given)
        : given;
    if (!isContainer(given))
      return convert(this.holder.tree.takePreserved(given), at, {
        ancestors: this.ancestors,
        part: this.part,
      });
    if (isTypedOver(given, siblings[0])) return fromTyped(given, at);
    // A view brings its own kinds, and so does a value that stands for one.
    const source = this.sourceOf(given);
    if (source) return this.copy(given, at, source);
    if (this.recordFor && recordKey(given) !== undefined) this.fresh.push(given);

    const isList = Array.isArray(given);
    const alike = siblings.filter((each) =>
      isContainer(each)
        ? Array.isArray(each) === isList
        : each instanceof (isList ? Y.Array : Y.Map),
    );
    if (isContainer(alike[0]) && !hasSharedType(given, new Set())) return this.plain(given, at);
    if (isList) {
      const elements = elementsOf(alike);
      return this.parts(given, at, (value, _, path) => this.convert(value, path, elements));
    }
    return this.parts(given, at, (value, key, path) =>
      this.convert(
        value,
        path,
        isScalar(value) && typeof value !== "string" ? [] : membersOf(alike, key as string),
      ),
    );
  }

  /** The node that `given` is the view or a snapshot of, or else the removed record with its key. */
  sourceOf(given: object): ViewNode | undefined {
    return nodeOf(given) ?? readings.sourceOf(given) ?? this.recordFor?.(given);
  }

  /** Runs `convert`, which copies the list element `stored`. What is inside that moves with it. */
  copying<R>(stored: unknown, convert: () => R): R {
    const { outer } = this;
    if (stored instanceof Y.AbstractType) this.outer = stored;
    try {
      return convert();
    } finally {
      this.outer = outer;
    }
  }

  /** Converts a value that takes over from `stored`, as the same record. */
  convertOver(given: unknown, at: string, stored: unknown): unknown {
    if (typeof given === "string" && (isText(stored) || isXml(stored))) {
      if (given === stored.toString() || (isText(stored) && given === units(stored)))
        return stored.clone();
      // The empty string clears it. Any other may be an outdated reading of the XML.
      if (isXml(stored) && given !== "")
        throw unshareable(
          "a string",
          at,
          "XML is stored there; assign its typed form, or use replace()",
        );
    }
    if (!isContainer(given) || isTypedOver(given, stored)) return this.convert(given, at, [stored]);
    // Only shared containers can hold a shared type.
    if (isContainer(stored))
      return !nodeOf(given) && hasSharedType(given, new Set())
        ? this.convert(given, at)
        : this.plain(given, at);
    if (nodeOf(given)) return this.convert(given, at);
    if (stored instanceof Y.Map && !Array.isArray(given))
      return this.parts(given, at, (value, key, path) =>
        this.convertOver(value, path, stored.get(key as string)),
      );
    return stored instanceof Y.Array && equal(stored, given, open)
      ? stored.clone()
      : this.convert(given, at, [stored]);
  }

  /** Converts a value that is stored as plain JSON, or inside it. */
  plain(given: unknown, at: string): unknown {
    return toPlain(given, at, nodeOf(given) !== undefined, this.ancestors);
  }

  private copy(given: object, at: string, source: ViewNode): unknown {
    const { lastType } = source;
    const isView = nodeOf(given) !== undefined;
    if (!lastType && (isView || !hasSharedType(given, new Set()))) return this.plain(given, at);
    const isInner =
      lastType !== null &&
      this.outer !== null &&
      (this.outer === (lastType as unknown) || Y.isParentOf(this.outer, lastType._item));
    const element = lastType && !isInner ? source.elementIn(this.holder.type?.doc as Y.Doc) : null;
    const copy = this.copying(element && lastType, () =>
      isView
        ? this.parts(given, at, (value, _, path) => this.convert(value, path))
        : this.convertLike(given, at, source),
    );
    if (element) this.copies.push([element, copy as Y.AbstractType<unknown>]);
    return copy;
  }

  /** Converts `given`, which may differ from the content of `source`, with the kinds of that. */
  private convertLike(given: object, at: string, source: ViewNode): unknown {
    const records = new RecordsByKey<ViewNode>();
    if (Array.isArray(given))
      for (const child of source.children()) records.add(child.target, child);
    return this.parts(given, at, (value, key, path) => {
      const shown: unknown = Object.hasOwn(source.target, key)
        ? Reflect.get(source.target, key)
        : undefined;
      if (typeof value === "string")
        return this.stringLike(
          value,
          path,
          shown,
          typeof shown === "string" ? source.member(key) : shown,
        );
      if (!isContainer(value) || isTyped(value) || nodeOf(value) || readings.sourceOf(value))
        return this.convert(value, path);
      const model = records.find(value) ?? nodeOf(shown);
      const fits =
        model &&
        Array.isArray(model.target) === Array.isArray(value) &&
        sameKey(model.target, value) !== false;
      return !fits
        ? this.convert(value, path)
        : model.lastType || hasSharedType(value, new Set())
          ? this.convertLike(value, path, model)
          : this.plain(value, path);
    });
  }

  /** Converts a string in the place of `stored`, which a view shows as `shown`. */
  private stringLike(value: string, at: string, shown: unknown, stored: unknown): unknown {
    if (isXml(stored)) {
      const text = stored._item?.deleted
        ? this.holder.tree.preserved.get(stored)?.text
        : stored.toString();
      return value === text ? this.convert(stored, at) : value;
    }
    if (!isText(stored)) return value;
    const text = stored.doc ? stored.clone() : stored;
    // A copy from toJSON() has no characters for embeds.
    for (const { index, removed, inserted } of value === (shown as string).replaceAll("\ufffc", "")
      ? []
      : wordEdits(shown as string, value)) {
      text.delete(index, removed);
      text.insert(index, inserted);
    }
    return text;
  }

  private parts(
    container: object,
    at: string,
    each: (value: unknown, key: string | number, at: string) => unknown,
  ): unknown {
    if (this.holder.tree.strict && !this.outer && Array.isArray(container))
      for (const value of container) if (isPlain(value)) this.listed.push(value);
    const conversion: Conversion = {
      ancestors: this.ancestors,
      part: (holder, key, path) => each(this.part(holder, key), key, path),
    };
    return convert(container, at, conversion);
  }
}

function hasSharedType(value: unknown, seen: Set<object>): boolean {
  if (value instanceof Y.AbstractType || isTyped(value)) return true;
  return (
    isContainer(value) &&
    seen.size < seen.add(value).size &&
    Object.values(value).some((part) => hasSharedType(part, seen))
  );
}
