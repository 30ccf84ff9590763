// Selects the paths of a list's entry from a document, as the hub does, and merges such selections.
import * as Y from "yjs";
import { patternOf } from "../protocol/rules.js";
import type { Only } from "../protocol/selection.js";
import { plain } from "../document/json.js";
import { isMap, memberOf } from "./order.js";

export type Pattern = string[];

/** The paths of a whole object. */
export const ALL: readonly string[] = [""];

/** Leaves out the paths of other roots than "data". */
export function patternsOf(paths: readonly string[]): Pattern[] {
  return paths.filter((path) => /^(data:)?(\/|$)/.test(path)).map(patternOf);
}

/** Whether the paths `only` have all that `path` selects. */
export function covers(only: Only, path: string): boolean {
  if (!only || only[0] === "" || only.includes(path)) return true;
  const pattern = patternOf(path);
  const leads = (held: Pattern): boolean =>
    held.every(
      (step, at) =>
        (step === "**" && at === held.length - 1) ||
        step === pattern[at] ||
        (step === "*" && pattern[at] !== undefined && pattern[at] !== "**"),
    );
  return patternsOf(only).some(leads);
}

/** What is left of `pattern` behind the step `key`, which is null in a list. */
function advance(pattern: Pattern, key: string | null): Pattern[] {
  const [step] = pattern;
  if (step === "**") return [pattern, ...advance(pattern.slice(1), key)];
  return step === "*" || step === key ? [pattern.slice(1)] : [];
}

function patternsBelow(patterns: Pattern[], key: string | null): Pattern[] {
  const rest: Pattern[] = [];
  for (const pattern of patterns)
    for (const one of advance(pattern, key)) if (!rest.includes(one)) rest.push(one);
  return rest;
}

const namesAll = (patterns: Pattern[]): boolean =>
  patterns.some((pattern) => pattern.every((step) => step === "**"));

/** Returns the selected parts of a shared type or of JSON, and the containers that lead to them. Otherwise undefined. */
export function project(node: unknown, patterns: Pattern[]): unknown {
  if (namesAll(patterns)) return plain(node);
  const below = (child: unknown, key: string | null): unknown => {
    const rest = patternsBelow(patterns, key);
    return rest.length > 0 ? project(child, rest) : undefined;
  };
  if (node instanceof Y.Array || Array.isArray(node)) {
    const items: unknown[] = node instanceof Y.Array ? node.toArray() : node;
    return items.map((item) => below(item, null) ?? emptied(item));
  }
  if (node instanceof Y.AbstractType ? !(node instanceof Y.Map) : !isMap(node)) return undefined;
  const isShared = node instanceof Y.Map;
  const members: [string, unknown][] = [];
  for (const key of isShared ? node.keys() : Object.keys(node as object)) {
    const value = below(isShared ? node.get(key) : (node as Record<string, unknown>)[key], key);
    if (value !== undefined) members.push([key, value]);
  }
  return Object.fromEntries(members);
}

function emptied(item: unknown): unknown {
  if (item instanceof Y.Map) return {};
  if (item instanceof Y.Array) return [];
  return item instanceof Y.Text ? "" : null;
}

/** Returns `old` with the parts that `patterns` select taken from `fresh`. */
export function replaced(old: unknown, fresh: unknown, patterns: Pattern[]): unknown {
  if (patterns.length === 0) return old;
  if (namesAll(patterns)) return fresh;
  if (Array.isArray(fresh)) {
    const items = Array.isArray(old) && old.length === fresh.length ? old : [];
    const rest = patternsBelow(patterns, null);
    return fresh.map((item, at) => replaced(items[at], item, rest) ?? item);
  }
  // A selection has each container that leads to its paths.
  if (!isMap(fresh)) return isMap(old) || Array.isArray(old) ? undefined : old;
  return Object.fromEntries(
    Object.keys({ ...(isMap(old) && old), ...fresh })
      .map((key) => [
        key,
        replaced(memberOf(old, key), memberOf(fresh, key), patternsBelow(patterns, key)),
      ])
      .filter(([, value]) => value !== undefined),
  );
}
