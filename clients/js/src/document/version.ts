// Reads shared types as they are, or as they were before or after a rejected edit.
import { digest } from "lib0/hash/sha256";
import { encodeUtf8 } from "lib0/string";
import * as Y from "yjs";
import { base64Of } from "../base/base64.js";
import { fingerprint, isScalar } from "./content.js";
import type { Members } from "./content.js";

export type Type = NonNullable<Y.AbstractType<unknown>["parent"]>;
export type Run = { insert: unknown; attributes: Members };

export interface Element {
  list: Type;
  index: number;
  id: Y.ID;
  value: unknown;
}

/** Subclasses come first. */
export const KINDS = {
  "xml-hook": Y.XmlHook,
  "xml-text": Y.XmlText,
  "xml-element": Y.XmlElement,
  "xml-fragment": Y.XmlFragment,
  map: Y.Map,
  array: Y.Array,
  text: Y.Text,
};
export type Kind = keyof typeof KINDS;
const KIND_NAMES = Object.keys(KINDS) as Kind[];

/** The kind of a root that was never opened follows from its content. */
export function kindOf(type: Type): Kind {
  if (type.constructor === Y.Map) return "map";
  const known = KIND_NAMES.find((kind) => type instanceof KINDS[kind]);
  if (known) return known;
  for (let item = type._start; item; item = item.right) {
    const { content } = item;
    if (
      content instanceof Y.ContentString ||
      content instanceof Y.ContentFormat ||
      content instanceof Y.ContentEmbed
    )
      return "text";
    if (item.countable)
      return content instanceof Y.ContentType && kindOf(content.type).startsWith("xml")
        ? "xml-fragment"
        : "array";
  }
  return type._start ? "array" : "map";
}

export const valueOf = (item: Y.Item | null | undefined): unknown =>
  item?.content.getContent().at(-1);
export const textOf = (value: unknown): string => fingerprint(value, (each) => each);
export const hashOf = (value: unknown): string =>
  base64Of([digest(encodeUtf8(textOf(value))).subarray(0, 15)]);

/** The formats that hold behind a format item. */
export function formatsAfter(formats: Members, { key, value }: Y.ContentFormat): Members {
  return Object.fromEntries(
    Object.entries({ ...formats, [key]: value }).filter(([, each]) => each !== null),
  );
}

export class Version {
  constructor(readonly shows: (item: Y.Item) => boolean) {}

  /** The item of a member's value. */
  member(type: Type, key: string): Y.Item | null {
    return this.shownOf(type._map.get(key) ?? null);
  }

  /** The same, from the member's newest item. */
  shownOf(newest: Y.Item | null): Y.Item | null {
    let item = newest;
    while (item && !this.shows(item)) item = item.left;
    return item;
  }

  members(type: Type): [string, unknown][] {
    return [...type._map.keys()].flatMap((key): [string, unknown][] => {
      const item = this.member(type, key);
      return item?.countable ? [[key, valueOf(item)]] : [];
    });
  }

  elements(list: Type): Element[] {
    const elements: Element[] = [];
    for (let item = list._start; item; item = item.right) {
      const { client, clock } = item.id;
      if (this.shows(item))
        item.content.getContent().forEach((value, at) =>
          elements.push({
            list,
            index: elements.length,
            id: Y.createID(client, clock + at),
            value,
          }),
        );
    }
    return elements;
  }

  json(value: unknown): unknown {
    if (!(value instanceof Y.AbstractType))
      return value instanceof Y.Doc ? { guid: value.guid } : value;
    const kind = kindOf(value);
    if (kind === "map")
      return Object.fromEntries(
        this.members(value).map(([key, member]) => [key, this.json(member)]),
      );
    if (kind === "array") return this.elements(value).map((element) => this.json(element.value));
    return kind === "text"
      ? this.delta(value)
          .map(({ insert }) => (typeof insert === "string" ? insert : ""))
          .join("")
      : this.typed(value);
  }

  /** The typed form, which keeps kinds, formats and attributes. */
  typed(value: unknown): unknown {
    if (value instanceof Y.Doc)
      return {
        $type: "doc",
        guid: value.guid,
        options: (value._item?.content as Y.ContentDoc | undefined)?.opts,
      };
    if (!(value instanceof Y.AbstractType))
      return isScalar(value) ? value : { $type: "value", value };
    const $type = kindOf(value);
    const entries = Object.fromEntries(
      this.members(value).map(([key, member]) => [key, this.typed(member)]),
    );
    if ($type === "map") return { $type, entries };
    if ($type === "xml-hook") return { $type, name: (value as Y.XmlHook).hookName, entries };
    if ($type.endsWith("text")) return { $type, attributes: entries, delta: this.delta(value) };
    const children = this.elements(value).map((element) => this.typed(element.value));
    if ($type === "xml-element")
      return { $type, name: (value as Y.XmlElement).nodeName, attributes: entries, children };
    return $type === "array" ? { $type, values: children } : { $type, children };
  }

  /** Adds the characters or the embed of `item` to `runs`. */
  addRun(runs: Run[], item: Y.Item, attributes: Members): void {
    const last = runs.at(-1);
    if (!(item.content instanceof Y.ContentString))
      runs.push({ insert: this.typed(valueOf(item)), attributes });
    else if (
      typeof last?.insert === "string" &&
      (last.attributes === attributes || textOf(last.attributes) === textOf(attributes))
    )
      last.insert += item.content.str;
    else runs.push({ insert: item.content.str, attributes });
  }

  /** What recognises an element without a key: a map's scalars and texts, or else all of it. */
  outline(type: Type): string {
    if (kindOf(type) !== "map") return hashOf(this.json(type));
    const flat = this.members(type).filter(
      ([, member]) => !(member instanceof Y.AbstractType) || member instanceof Y.Text,
    );
    return hashOf(Object.fromEntries(flat.map(([key, member]) => [key, this.json(member)])));
  }

  private delta(text: Type): Run[] {
    const runs: Run[] = [];
    let formats: Members = {};
    for (let item = text._start; item; item = item.right) {
      if (!this.shows(item)) continue;
      if (item.content instanceof Y.ContentFormat) formats = formatsAfter(formats, item.content);
      else if (item.countable) this.addRun(runs, item, formats);
    }
    return runs;
  }
}

export const CURRENT = new Version(({ deleted }) => !deleted);
