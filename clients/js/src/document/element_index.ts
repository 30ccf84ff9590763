// Finds list elements by what a move keeps: a record's key, or else the whole value.
// src/object/resume/element_index.hpp has the same rules.
import * as Y from "yjs";
import { listIn } from "../base/maps.js";
import { KEY_NAMES, keyOf } from "./content.js";
import { isPlain } from "./json.js";
import { kindOf, textOf, valueOf } from "./version.js";
import type { Element, Type, Version } from "./version.js";

/** The name and the value of a record's key member. */
export function keyMemberOf(
  record: unknown,
  version: Version,
): [string, string | number] | undefined {
  for (const name of record instanceof Y.Map || isPlain(record) ? KEY_NAMES : []) {
    const key =
      record instanceof Y.Map ? valueOf(version.member(record, name)) : keyOf(record, name);
    if (typeof key === "string" || typeof key === "number") return [name, key];
  }
  return undefined;
}

/** A string that an element shares with its copies. */
export function identityOf(value: unknown, version: Version): string {
  const key = keyMemberOf(value, version);
  return key ? `${key[0]}:${JSON.stringify(key[1])}` : textOf(version.json(value));
}

/** The member names of a record with a key, and none for other values. */
export function memberNamesOf(value: unknown, version: Version): string[] {
  if (!keyMemberOf(value, version)) return [];
  return value instanceof Y.Map
    ? version.members(value).map(([name]) => name)
    : Object.keys(value as object);
}

/** A note such as `{id: 7}` is no copy of the record 7. */
export function hasMembers(record: unknown, names: string[], version: Version): boolean {
  const own = new Set(memberNamesOf(record, version));
  return names.every((name) => own.has(name));
}

/** The elements of all lists in a type, at any depth. It does not follow later changes. */
export class ElementIndex {
  readonly all = new Map<string, Element[]>();

  constructor(
    top: Type,
    readonly version: Version,
  ) {
    forEachElement(top, version, (element) => {
      const identity = identityOf(element.value, version);
      listIn(this.all, identity).push(element);
    });
  }

  find(identity: string): Element[] {
    return this.all.get(identity) ?? [];
  }
}

/** As one search in an `ElementIndex`, which costs several times as much to build. */
export function recordsWithKey(
  top: Type,
  version: Version,
  [name, key]: [string, string | number],
): Element[] {
  const found: Element[] = [];
  forEachElement(top, version, (element) => {
    const own = keyMemberOf(element.value, version);
    if (own?.[0] === name && own[1] === key) found.push(element);
  });
  return found;
}

function forEachElement(type: unknown, version: Version, visit: (element: Element) => void): void {
  if (!(type instanceof Y.AbstractType)) return;
  const kind = kindOf(type);
  if (kind === "map") {
    type._map.forEach((newest) => {
      const content = version.shownOf(newest)?.content;
      if (content instanceof Y.ContentType) forEachElement(content.type, version, visit);
    });
  }
  for (const element of kind === "array" ? version.elements(type) : []) {
    visit(element);
    forEachElement(element.value, version, visit);
  }
}
