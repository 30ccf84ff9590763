// An object's access rules as one writer can read them (docs/guides/access.md; the room's are src/access/verdict.cpp).
//
// What only the room knows is supposed to be in the writer's favour: a rule that allows applies where
// it may, one that denies where it must. However rules are combined, a no is then the room's no, too.
import type { Json } from "./codec.js";
import type { Only } from "./selection.js";

export const ANONYMOUS = "hyperty://local/anonymous";

export type Action = "add" | "change" | "remove";

/** null: only the room knows. */
export type Known = boolean | null;

export interface Writer {
  identity: string;
  owner: Known;
  subscriber: Known;
}

/** The way to a node. `key`: null for an element of a list; `own`: the writer made what is there. */
export interface Place {
  root: string;
  steps: { key: string | null; own: Known }[];
}

/** A rule as rooms spell it. */
interface Written {
  name?: string;
  effect: "allow" | "deny";
  actions: string[];
  who: string[];
  path?: string[];
  root?: string;
  when?: Json;
  priority?: number;
}

/** @shortKeys */
interface Rule {
  name: string;
  allows: boolean;
  actions: Action[];
  root: string;
  patterns: string[][];
  priority: number;
  /** It is about the writer only where they made the node. */
  creatorOnly: boolean;
  /** The room, too, takes it to be about the writer. */
  certain: boolean;
}

export class Rules {
  private readonly combine: string;
  /** Those about this writer's writes, in the order in which they are asked. */
  private readonly rules: Rule[];

  /** `access`: a rule set as a room told it; no preset. */
  constructor(access: Json, writer: Writer) {
    const { combine, rules } = access as unknown as { combine: string; rules: Written[] };
    this.combine = combine;
    this.rules = rules.flatMap((rule, i) => read(rule, i + 1, writer) ?? []).sort((a, b) => a.priority - b.priority);
  }

  /**
   * The name of the rule that forbids it, "default" where none allows it, null where it may be allowed.
   * `removed`: the depth from which the nodes on the way are removed, and take this one along.
   */
  forbidding(place: Place, action: Action, removed = Infinity): string | null {
    const rule = this.deciding(place, action, (depth) => depth >= removed);
    return rule?.allows ? null : (rule?.name ?? "default");
  }

  /** Whether the room is sure to ask about what stands in a node that goes: a rule can name something there. */
  looksBelow(place: Place): boolean {
    const goesOn = (pattern: string[]): boolean => along(pattern, place).at(-1)!.slice(0, -1).includes(true);
    return this.rules.some((rule) => rule.certain && patternsIn(rule, place).some(goesOn));
  }

  private deciding(place: Place, action: Action, isRemoved: (depth: number) => boolean): Rule | undefined {
    const applying = this.rules.filter((rule) => applies(rule, place, action, isRemoved));
    return applying.find(({ allows }) => this.combine === (allows ? "allow-overrides" : "deny-overrides")) ?? applying[0];
  }
}

/** Whether every identity may replace these rules, and so has every right. */
export function letsAnyoneAdminister(access: Json): boolean {
  const { rules = [] } = (access ?? {}) as { rules?: Written[] };
  const opens = ({ actions, who, when, path }: Written): boolean => actions.includes("administer") && who.includes("*") && !when && !path;
  return rules.some(opens) && rules.every(({ effect }) => effect === "allow");
}

/** Whether a partial copy may lack a part of `place`, in the root "data". Its document has no trace of where absent content belongs. */
export function mayLackPartOf(place: Place, only: Only, readPaths: readonly string[]): boolean {
  const selects = (path: string): boolean => /^(data:)?(\/|$)/.test(path) && along(patternOf(path), place).some((row) => row.at(-1));
  if (only && !only.some(selects)) return true;
  return readPaths.some((path) => {
    const met = along(patternOf(path), place).at(-1)!;
    return /^(data|\*):\//.test(path) && met.includes(true) && !met.at(-1);
  });
}

export function patternOf(path: string): string[] {
  return path.split("/").slice(1).map((step) => step.replaceAll("~1", "/").replaceAll("~0", "~"));
}

/** null for one that says nothing of this writer's writes. */
function read(rule: Written, number: number, writer: Writer): Rule | null {
  const allows = rule.effect === "allow";
  const has = (action: Action): boolean => rule.actions.includes(action) || rule.actions.includes("write");
  const actions = (["add", "change", "remove"] as const).filter(has);
  const answers = rule.who.map((who) => is(writer, who));
  const meant = answers.some((answer) => answer ?? allows);
  const creator = rule.who.includes("creator") && writer.identity !== ANONYMOUS;
  if (actions.length === 0 || (!meant && !creator) || (rule.when && !allows)) return null;
  return {
    name: rule.name ?? `rule ${number}`,
    allows,
    actions,
    root: rule.root ?? (rule.path ? "data" : "*"),
    patterns: (rule.path ?? ["/**"]).map(patternOf),
    priority: rule.priority ?? 0,
    creatorOnly: !meant,
    certain: !rule.when && (creator || answers.includes(true)),
  };
}

function is(writer: Writer, who: string): Known {
  if (who === "*" || who === "**") return true;
  if (who === "creator") return false; // asked node by node
  if (who === "owner" || who === "subscriber") return writer[who];
  if (who === "anonymous") return writer.identity === ANONYMOUS;
  if (!/^[^:]*:\/\//.test(who) || /^(group|role|at):/.test(who)) return null;
  return matchesGlob(who, writer.identity);
}

/** `*` stands for any characters but "/", and `**` for any. The empty glob matches everything. */
export function matchesGlob(pattern: string, text: string): boolean {
  const wildcard = pattern.indexOf("*");
  if (wildcard < 0) return pattern === "" || pattern === text;
  if (!text.startsWith(pattern.slice(0, wildcard))) return false;
  // Lists test thousands of URLs against such a glob.
  if (wildcard === pattern.length - 1) return !text.includes("/", wildcard);
  if (pattern.slice(wildcard) === "**") return true;
  const glob = pattern.slice(wildcard).match(/\*+|[^*]/gu)!;
  const repeats = (part: string): boolean => part.startsWith("*");
  const fits = (part: string, letter: string): boolean => (part === "*" ? letter !== "/" : repeats(part) || part === letter);
  return reached(glob, [...text.slice(wildcard)], repeats, fits).at(-1)![glob.length]!;
}

/** A rule is asked at the deepest node that it names; what happens below is a change of that. */
function applies(rule: Rule, place: Place, action: Action, isRemoved: (depth: number) => boolean): boolean {
  const deepest = (pattern: string[]): number => along(pattern, place).map((row) => row.at(-1)).lastIndexOf(true);
  const depth = Math.max(...patternsIn(rule, place).map(deepest));
  if (depth < 0) return false;
  const asked = depth === place.steps.length ? action : isRemoved(depth) ? "remove" : "change";
  if (!rule.actions.includes(asked)) return false;
  if (!rule.creatorOnly || asked === "add") return true;
  return depth > 0 && (place.steps[depth - 1]!.own ?? rule.allows);
}

function patternsIn(rule: Rule, { root }: Place): string[][] {
  return rule.root === "*" || rule.root === root ? rule.patterns : [];
}

function along(pattern: string[], { steps }: Place): boolean[][] {
  return reached(pattern, steps, (part) => part === "**", (part, { key }) => part.startsWith("*") || part === key);
}

/** [n][i]: the first n inputs can lead to part i of a glob, or to its end. No backtracking: others write the rules. */
function reached<T>(
  glob: string[],
  inputs: T[],
  repeats: (part: string) => boolean,
  fits: (part: string, input: T) => boolean,
): boolean[][] {
  const rows: boolean[][] = [];
  for (let n = 0; n <= inputs.length; ++n) {
    const row = [n === 0, ...glob.map(() => false)];
    glob.forEach((part, i) => {
      if (n > 0 && rows[n - 1]![i] && fits(part, inputs[n - 1]!)) row[repeats(part) ? i : i + 1] = true;
      if (row[i] && repeats(part)) row[i + 1] = true;
    });
    rows.push(row);
  }
  return rows;
}
