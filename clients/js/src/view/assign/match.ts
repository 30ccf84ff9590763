// Finds which elements of an assigned list are the records of the stored one. It is pure, and follows
// docs/internals/decisions/0074-one-assignment.md, as src/content does in C++.
import { equal, fingerprint, isScalar, KEY_NAMES, keyOf } from "../../document/content.js";
import type { Members, Open } from "../../document/content.js";
import { isPlain } from "../../document/json.js";
import {
  commonSubsequence,
  forEachGap,
  longestChain,
  pairInOrder,
  unpaired,
} from "../../document/sequence.js";
import type { Pairing } from "../../document/sequence.js";

/** Pairs the elements of `after` with those of `before`. `known` has the pairs by identity. */
export function matchLists(
  before: readonly unknown[],
  after: readonly unknown[],
  open: Open,
  known = unpaired(after.length),
): Pairing {
  const contents = (list: readonly unknown[]): unknown[] =>
    Array.from(list, (value) => open(value) ?? null);
  return new Matcher(contents(before), contents(after), open).run(known);
}

/**
 * A value, and the elements of each list that have it under one path of member names.
 * @shortKeys
 */
interface Feature {
  isString: boolean;
  before: number[];
  after: number[];
}

/** The features under one path, and the longer paths. */
class Features {
  private readonly values = new Map<unknown, Feature>();
  private readonly below = new Map<string, Features>();

  /** Adds the features of `given` to `found`. Without `create`, it finds only the ones that are known. */
  collect(given: unknown, open: Open, create: boolean, found: Set<Feature>): Set<Feature> {
    const value = open(given);
    if (Array.isArray(value)) {
      for (const item of value) this.collect(item, open, create, found);
    } else if (isPlain(value)) {
      for (const key of Object.keys(value)) {
        if (create && !this.below.has(key)) this.below.set(key, new Features());
        this.below.get(key)?.collect((value as Members)[key], open, create, found);
      }
    } else if (value && (typeof value === "string" || typeof value === "number")) {
      if (create && !this.values.has(value))
        this.values.set(value, { isString: typeof value === "string", before: [], after: [] });
      const feature = this.values.get(value);
      if (feature) found.add(feature);
    }
    return found;
  }
}

class Matcher {
  private readonly sources: Pairing;
  private readonly targets: Pairing;
  private pairs = 0;
  private keyName: string | undefined;

  constructor(
    private readonly before: unknown[],
    private readonly after: unknown[],
    private readonly open: Open,
  ) {
    this.sources = unpaired(after.length);
    this.targets = unpaired(before.length);
  }

  run(known: Pairing): Pairing {
    const { before, after } = this;
    if (areCells(before, after)) {
      return Int32Array.from(after, (value, at) => (Object.is(value, before[at]) ? at : -1));
    }
    known.forEach((from, to) => from >= 0 && this.pair(from, to));
    for (const step of [this.byKey, this.byContent, this.byFeatures, this.byPosition]) {
      if (this.pairs < Math.min(before.length, after.length)) step.call(this);
    }
    return this.sources;
  }

  private isFree(from: number, to: number): boolean {
    return this.targets[from]! < 0 && this.sources[to]! < 0;
  }

  private pair(from: number, to: number): void {
    if (!this.isFree(from, to)) return;
    this.sources[to] = from;
    this.targets[from] = to;
    ++this.pairs;
  }

  /** Records with the same key are already paired, so any two that have one differ. */
  private haveKeys(from: number, to: number): boolean {
    const { keyName } = this;
    return (
      keyName !== undefined &&
      keyOf(this.before[from], keyName) !== undefined &&
      keyOf(this.after[to], keyName) !== undefined
    );
  }

  private byKey(): void {
    for (const name of KEY_NAMES) {
      const old = indexByKey(this.before, name);
      const given = old && indexByKey(this.after, name);
      if (!old || !given) continue;
      this.keyName = name;
      given.forEach((to, key) => old.has(key) && this.pair(old.get(key)!, to));
      return;
    }
  }

  private byContent(): void {
    const { before, after, sources, targets, open } = this;
    const same = (from: number, to: number): boolean =>
      sources[to] === from || (this.isFree(from, to) && equal(before[from], after[to], open));
    let [start, fromEnd, toEnd] = [0, before.length, after.length];
    for (; start < fromEnd && start < toEnd && same(start, start); ++start) this.pair(start, start);
    while (start < fromEnd && start < toEnd && same(fromEnd - 1, toEnd - 1))
      this.pair(--fromEnd, --toEnd);
    if (Math.min(fromEnd, toEnd) === start || Math.max(fromEnd, toEnd) === start + 1) return;

    // Earlier pairs take part under their old index, so that equal elements pair on the same side of them.
    const a = before
      .slice(start, fromEnd)
      .map((value, at) => (targets[start + at]! < 0 ? fingerprint(value, open) : start + at));
    const b = after
      .slice(start, toEnd)
      .map((value, at) =>
        sources[start + at]! < 0 ? fingerprint(value, open) : sources[start + at]!,
      );
    const pairAll = (pairing: Pairing): void =>
      pairing.forEach((from, to) => from >= 0 && this.pair(start + from, start + to));
    pairAll(commonSubsequence(a, b));
    pairAll(
      pairInOrder(
        a.map((print, at) => (targets[start + at]! < 0 ? print : -1)),
        b.map((print, at) => (sources[start + at]! < 0 ? print : -2)),
      ),
    );
  }

  private byFeatures(): void {
    const { before, after, sources, targets, open } = this;
    const all = new Features();
    const unpairedMaps = (list: unknown[], pairing: Pairing): Map<number, Set<Feature>> => {
      const maps = new Map<number, Set<Feature>>();
      list.forEach(
        (value, at) =>
          pairing[at]! < 0 &&
          isPlain(value) &&
          maps.set(at, all.collect(value, open, true, new Set())),
      );
      return maps;
    };
    const [old, given] = [unpairedMaps(before, targets), unpairedMaps(after, sources)];
    const oldFeatures = new Set([...old.values()].flatMap((features) => [...features]));
    if (
      ![...given.values()].some((features) =>
        [...features].some((feature) => oldFeatures.has(feature)),
      )
    )
      return;
    const count = (
      list: unknown[],
      maps: Map<number, Set<Feature>>,
      side: "before" | "after",
    ): void =>
      list.forEach((value, at) => {
        if (isPlain(value))
          for (const feature of maps.get(at) ?? all.collect(value, open, false, new Set()))
            feature[side].push(at);
      });
    count(before, old, "before");
    count(after, given, "after");

    const candidates: { from: number; to: number; shared: number }[] = [];
    for (const [to, features] of given) {
      const distinctive = [...features].filter(
        (feature) => feature.before.length === 1 && feature.after.length === 1,
      );
      for (const from of new Set(distinctive.map((feature) => feature.before[0]!))) {
        const others = old.get(from);
        if (!others || this.haveKeys(from, to)) continue;
        const shared = [...features].filter((feature) => others.has(feature)).length;
        if (shared >= Math.min(stringsOnlyIn(features, others), stringsOnlyIn(others, features)))
          candidates.push({ from, to, shared });
      }
    }
    for (const { from, to } of candidates.sort((x, y) => y.shared - x.shared)) this.pair(from, to);
  }

  private byPosition(): void {
    forEachGap(longestChain(this.sources), this.before.length, (from, fromEnd, to, toEnd) => {
      if (fromEnd - from !== toEnd - to) return;
      for (; from < fromEnd; ++from, ++to) {
        if (
          this.isFree(from, to) &&
          !this.haveKeys(from, to) &&
          resembles(this.before[from], this.after[to], this.open)
        )
          this.pair(from, to);
      }
    });
  }
}

/** Whether the lists are like a board's cells, of which only the position tells one from another. */
export function areCells(before: readonly unknown[], after: readonly unknown[]): boolean {
  if (before.length !== after.length || !before.every(isScalar) || !after.every(isScalar))
    return false;
  const old = new Set(before);
  const kept = after.filter((value) => old.has(value)).length;
  const shift = after.length - kept;
  const isShifted = (from: number, to: number): boolean =>
    before.slice(from, from + kept).every((value, at) => Object.is(value, after[to + at]));
  // A log is shifted to make room for new values.
  const isRolled = kept > 0 && shift > 0 && (isShifted(shift, 0) || isShifted(0, shift));
  return old.size < before.length && !isRolled;
}

/** Returns null if no record has the member `name`, or if a value repeats. */
function indexByKey(list: unknown[], name: string): Map<unknown, number> | null {
  const indexes = new Map<unknown, number>();
  for (let at = 0; at < list.length; ++at) {
    const key = keyOf(list[at], name);
    if (key !== undefined && indexes.size === indexes.set(key, at).size) return null;
  }
  return indexes.size > 0 ? indexes : null;
}

function stringsOnlyIn(features: Set<Feature>, others: Set<Feature>): number {
  return [...features].filter((feature) => feature.isString && !others.has(feature)).length;
}

function resembles(old: unknown, given: unknown, open: Open): boolean {
  if (Array.isArray(old) && Array.isArray(given)) {
    return (
      old.length === given.length &&
      2 * old.filter((item, at) => equal(item, given[at], open)).length >= old.length
    );
  }
  if (!isPlain(old) || !isPlain(given)) return false;
  const keys = [...new Set([...Object.keys(old), ...Object.keys(given)])];
  const changed = keys
    .filter((key) => !equal((old as Members)[key], (given as Members)[key], open))
    .map((key) => (old as Members)[key]);
  return (
    2 * changed.length <= keys.length &&
    !changed.some((value) => typeof value === "string" && value !== "")
  );
}
