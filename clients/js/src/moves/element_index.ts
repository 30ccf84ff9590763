// Finds list elements by what a move keeps: a record's key, or else the whole value.
// src/object/element_index.hpp has the same rules.
import * as Y from "yjs";
import { KEY_NAMES, keyOf } from "../assign/content.js";
import { isPlain } from "../json.js";
import { kindOf, textOf, valueOf } from "../resume/version.js";
import type { Element, Type, Version } from "../resume/version.js";

/** The name and the value of a record's key member. */
export function keyMemberOf(record: unknown, version: Version): [string, string | number] | undefined {
  for (const name of record instanceof Y.Map || isPlain(record) ? KEY_NAMES : []) {
    const key = record instanceof Y.Map ? valueOf(version.member(record, name)) : keyOf(record, name);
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
  return value instanceof Y.Map ? version.members(value).map(([name]) => name) : Object.keys(value as object);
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
    this.add(top);
  }

  find(identity: string): Element[] {
    return this.all.get(identity) ?? [];
  }

  private add(type: unknown): void {
    if (!(type instanceof Y.AbstractType)) return;
    const kind = kindOf(type);
    if (kind === "map") for (const key of type._map.keys()) this.add(valueOf(this.version.member(type, key)));
    for (const element of kind === "array" ? this.version.elements(type) : []) {
      const identity = identityOf(element.value, this.version);
      (this.all.get(identity) ?? this.all.set(identity, []).get(identity)!).push(element);
      this.add(element.value);
    }
  }
}
