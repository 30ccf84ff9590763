// Selects the paths of a list's entry from a document, as the hub does.
import * as Y from "yjs";
import { patternOf } from "../../protocol/rules.js";
import type { Only } from "../../protocol/selection.js";
import { plain } from "../../document/json.js";
import { isMap } from "../../query/order.js";

export type Pattern = string[];

/** Leaves out the paths of other roots than "data". */
export function patternsOf(paths: readonly string[]): Pattern[] {
  return paths.filter((path) => /^(data:)?(\/|$)/.test(path)).map(patternOf);
}

/** Whether a copy with the paths `only` has all that `pattern` selects. */
export function covers(only: Only, pattern: Pattern): boolean {
  const leads = (held: Pattern): boolean =>
    held.every(
      (step, at) =>
        (step === "**" && at === held.length - 1) ||
        step === pattern[at] ||
        (step === "*" && pattern[at] !== undefined && pattern[at] !== "**"),
    );
  return !only || patternsOf(only).some(leads);
}

/** What is left of `pattern` behind the step `key`, which is null in a list. */
function advance(pattern: Pattern, key: string | null): Pattern[] {
  const [step, ...rest] = pattern;
  if (step === "**") return [pattern, ...advance(rest, key)];
  return step === "*" || step === key ? [rest] : [];
}

/** Returns the selected parts of a shared type or of JSON, and the containers that lead to them. Otherwise undefined. */
export function project(node: unknown, patterns: Pattern[]): unknown {
  if (patterns.some((pattern) => pattern.every((step) => step === "**"))) return plain(node);
  const below = (child: unknown, key: string | null): unknown => {
    const rest = [...new Set(patterns.flatMap((pattern) => advance(pattern, key)))];
    return rest.length > 0 ? project(child, rest) : undefined;
  };
  if (node instanceof Y.Array || Array.isArray(node)) {
    const items: unknown[] = node instanceof Y.Array ? node.toArray() : node;
    return items.map((item) => below(item, null) ?? emptied(item));
  }
  if (node instanceof Y.AbstractType ? !(node instanceof Y.Map) : !isMap(node)) return undefined;
  const members: [string, unknown][] =
    node instanceof Y.Map ? [...node.entries()] : Object.entries(node as object);
  return Object.fromEntries(
    members
      .map(([key, child]): [string, unknown] => [key, below(child, key)])
      .filter(([, value]) => value !== undefined),
  );
}

function emptied(item: unknown): unknown {
  if (item instanceof Y.Map) return {};
  if (item instanceof Y.Array) return [];
  return item instanceof Y.Text ? "" : null;
}

/** The members of both. `over` decides where both have one that is no map. */
export function merged(under: unknown, over: unknown): unknown {
  if (!isMap(under) || !isMap(over)) return over;
  const members = new Map(Object.entries(under));
  for (const [key, value] of Object.entries(over))
    members.set(key, merged(members.get(key), value));
  return Object.fromEntries(members);
}
