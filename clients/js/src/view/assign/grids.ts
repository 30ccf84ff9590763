// Finds the rows of a grid and the points of a line in a list that is assigned whole. It is pure, and follows
// docs/internals/decisions/0159-rows-and-points.md, as src/content/grid_match.cpp does in C++.
import { equal, fingerprint, isScalar, isTuple } from "../../document/content.js";
import type { Open } from "../../document/content.js";
import { recordKey } from "../../document/record_keys.js";
import { forEachGap, longestChain, pairInOrder, unpaired } from "../../document/sequence.js";
import type { Pairing } from "../../document/sequence.js";

/** More numbers than this may as well be the row of a table. */
const COORDINATES_MAX = 3;

/** How many levels of lists inside a row are compared by likeness. The polygons of a GeoJSON MultiPolygon need one. */
const LEVELS_MAX = 2;

/** Corrects the `sources` that `matchLists` has found. `known` has the pairs by identity, which stay. */
export class GridMatch {
  constructor(
    private readonly before: readonly unknown[],
    private readonly after: readonly unknown[],
    private readonly sources: Pairing,
    private readonly known: Pairing,
    private readonly open: Open,
  ) {}

  /** Pairs the inner lists that keep most of their elements, never as a move. Adds the given ones to `found`. */
  pairRows(found: Set<unknown>): void {
    const { before, after, sources, open } = this;
    if (!after.some((value) => Array.isArray(open(value)))) return;
    this.alignRepeatedRows();
    const taken = new Set(sources);
    const rowsIn = (list: readonly unknown[], at: number, end: number): number[] =>
      Array.from({ length: end - at }, (_, n) => at + n).filter((index) =>
        Array.isArray(open(list[index])),
      );
    forEachGap(longestChain(sources), before.length, (from, fromEnd, to, toEnd) => {
      const old = rowsIn(before, from, fromEnd).filter((at) => !taken.has(at));
      const given = rowsIn(after, to, toEnd).filter((at) => sources[at]! < 0);
      if (old.length === 0 || given.length === 0) return;
      pairGap(
        old.map((at) => new Row(before[at], open)),
        given.map((at) => new Row(after[at], open)),
      ).forEach((pair, n) => {
        if (pair < 0) return;
        sources[given[n]!] = old[pair]!;
        found.add(after[given[n]!]);
      });
    });
  }

  /**
   * Returns whether the lists are a line and its redrawn version. If so, a point only stays if it is unchanged,
   * or with `editsPoints` if it resembles the one at its index.
   */
  unpairPoints(editsPoints: boolean): boolean {
    const { before, after, sources, known, open } = this;
    if (known.some((from, to) => from >= 0 && from !== to) || !isRedrawn(before, after, open))
      return false;
    if ([...before, ...after].every((value) => hasFewCoordinates(open(value))))
      sources.forEach((from, to) => {
        const stays =
          known[to] === to || (editsPoints && from === to) || equal(before[to], after[to], open);
        sources[to] = stays ? to : -1;
      });
    return true;
  }

  /** A row that has an equal twin, such as an empty one, is no evidence that rows have shifted. */
  private alignRepeatedRows(): void {
    const { before, after, sources, known, open } = this;
    const hasShifted = (from: number, to: number): boolean => from >= 0 && from !== to;
    if (before.length !== after.length || !sources.some(hasShifted) || known.some(hasShifted))
      return;
    const isRow = (value: unknown): boolean =>
      Array.isArray(open(value)) && !hasFewCoordinates(open(value));
    if (!before.every(isRow) || !after.every(isRow)) return;
    const [old, given] = [new Row(before, open).prints, new Row(after, open).prints];
    const owners = ownersOf(old.map((print) => [print]));
    if (given.some((print, to) => hasShifted(owners.get(print) ?? -1, to))) return;
    // Otherwise the rows that have changed would be replaced, where a shift keeps them.
    const isEdited = (print: string, at: number): boolean =>
      print === old[at] || new Row(before[at], open).becomes(new Row(after[at], open));
    if (!given.every(isEdited)) return;
    sources.forEach((from, to) => (sources[to] = from === to || old[to] === given[to] ? to : -1));
  }
}

/** Whether two lists of points have one length, and at least two points are new: most of them, or all have moved alike. */
export function isRedrawn(
  before: readonly unknown[],
  after: readonly unknown[],
  open: Open,
): boolean {
  const areMost = (count: number): boolean => count >= 2 && 2 * count > after.length;
  const isPoint = (value: unknown): boolean => countCoordinates(open(value)) > 0;
  const haveChanged =
    before.length === after.length &&
    after.every(isPoint) &&
    areMost(after.filter((value, at) => !equal(before[at], value, open)).length) &&
    before.every(isPoint);
  if (!haveChanged) return false;
  const added = after.length - new Row(before, open).countKeptIn(new Row(after, open));
  return areMost(added) || (added >= 2 && isTranslated(before.map(open), after.map(open)));
}

/** Whether all points have moved by one offset. On a grid, some then land where others were. */
function isTranslated(before: unknown[], after: unknown[]): boolean {
  const [old, points] = [before, after] as Record<string, number>[][];
  const offset = (at: number, key: string): number => points![at]![key]! - old![at]![key]!;
  return points!.every((point, at) =>
    Object.keys(point).every((key) => offset(at, key) === offset(0, key)),
  );
}

/** The size of a list, or a record without a key, that has 2 to 16 numbers and nothing else. Otherwise 0. */
function countCoordinates(value: unknown): number {
  const parts = isScalar(value) || value instanceof Uint8Array ? [] : Object.values(value!);
  const isPoint =
    parts.length >= 2 && isTuple(parts) && parts.every((part) => typeof part === "number");
  return isPoint && !recordKey(value!) ? parts.length : 0;
}

function hasFewCoordinates(value: unknown): boolean {
  const count = countCoordinates(value);
  return count > 0 && count <= COORDINATES_MAX;
}

/** An inner list, with the fingerprints of its elements. */
class Row {
  readonly cells: unknown[];
  private fingerprints: string[] | undefined;

  constructor(
    list: unknown,
    private readonly open: Open,
  ) {
    this.cells = open(list) as unknown[];
  }

  get prints(): string[] {
    return (this.fingerprints ??= Array.from(this.cells, (cell) => fingerprint(cell, this.open)));
  }

  countKeptIn(other: Row): number {
    return pairInOrder(this.prints, other.prints).filter((from) => from >= 0).length;
  }

  /** Whether `other` can be this list after an edit. */
  becomes(other: Row, levels = LEVELS_MAX): boolean {
    const [{ cells, open }, given] = [this, other.cells];
    const areMost = (count: number): boolean => 2 * count >= cells.length;
    if (hasFewCoordinates(cells) && hasFewCoordinates(given)) return false;
    // In a position, a number means nothing at another index.
    if (cells.length === given.length && isTuple(cells) && isTuple(given))
      return areMost(cells.filter((cell, at) => Object.is(cell, given[at])).length);
    if (areMost(this.countKeptIn(other)) || isRedrawn(cells, given, open)) return true;
    const stays = (cell: unknown, at: number): boolean =>
      Array.isArray(open(cell)) &&
      Array.isArray(open(given[at])) &&
      new Row(cell, open).becomes(new Row(given[at], open), levels - 1);
    return levels > 0 && areMost(cells.filter(stays).length);
  }
}

/** For each fingerprint, the index of the only row that has it, or -1. */
function ownersOf(rows: string[][]): Map<string, number> {
  const owners = new Map<string, number>();
  rows.forEach((prints, at) => {
    for (const print of prints) owners.set(print, (owners.get(print) ?? at) === at ? at : -1);
  });
  return owners;
}

/** For each given row, the old one with which it shares the most cells that no other row has, if it continues that. */
function byDistinctiveCells(old: Row[], given: Row[]): Pairing {
  const [oldOwners, owners] = [old, given].map((rows) =>
    ownersOf(rows.map(({ prints }) => prints)),
  );
  return Int32Array.from(given, (row, to) => {
    const votes = new Map<number, number>();
    let best = -1;
    for (const print of row.prints) {
      const from = oldOwners!.get(print) ?? -1;
      if (from < 0 || owners!.get(print) !== to) continue;
      votes.set(from, (votes.get(from) ?? 0) + 1);
      if (votes.get(from)! > (votes.get(best) ?? 0)) best = from;
    }
    return best >= 0 && old[best]!.becomes(row) ? best : -1;
  });
}

/** Returns ascending pairs: first by distinctive cells, and between those by position. */
function pairGap(old: Row[], given: Row[]): Pairing {
  const distinctive = byDistinctiveCells(old, given);
  const [chain, claimed] = [longestChain(distinctive), new Set(distinctive)];
  const pairs = unpaired(given.length);
  forEachGap(chain, old.length, (from, fromEnd, to, toEnd) => {
    while (from < fromEnd && to < toEnd) {
      const [row, other] = [old[from]!, given[to]!];
      const surplus = fromEnd - from - (toEnd - to);
      // Where rows were added or removed, the position alone shows little.
      const stays =
        !claimed.has(from) &&
        distinctive[to]! < 0 &&
        (surplus === 0 ||
          row.countKeptIn(other) === Math.min(row.cells.length, other.cells.length)) &&
        row.becomes(other);
      if (stays) pairs[to] = from;
      if (stays || surplus >= 0) ++from;
      if (stays || surplus <= 0) ++to;
    }
  });
  return pairs.map((from, to) => Math.max(from, chain[to]!));
}
