// Common subsequences of lists of numbers. A pairing gives, for each index of the new list, an index
// of the old list or -1.

/** The most insertions and deletions that the exact search handles. Beyond it, the result is approximate. */
const EDITS_MAX = 1000;

export type Pairing = Int32Array;

export function unpaired(length: number): Pairing {
  return new Int32Array(length).fill(-1);
}

/** Returns the largest part of `pairing` whose old indexes ascend. */
export function longestChain(pairing: Pairing): Pairing {
  const ends: number[] = []; // by length: where the chain with the lowest last value ends
  const previous = unpaired(pairing.length);
  pairing.forEach((value, at) => {
    if (value < 0) return;
    let high = ends.length;
    let low = high > 0 && pairing[ends[high - 1]!]! < value ? high : 0;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (pairing[ends[middle]!]! < value) low = middle + 1;
      else high = middle;
    }
    previous[at] = low > 0 ? ends[low - 1]! : -1;
    ends[low] = at;
  });
  const chain = unpaired(pairing.length);
  for (let at = ends.at(-1) ?? -1; at >= 0; at = previous[at]!) chain[at] = pairing[at]!;
  return chain;
}

/** Pairs the n-th occurrence of each value in `after` with its n-th occurrence in `before`. */
export function pairInOrder<T>(before: readonly T[], after: readonly T[]): Pairing {
  const first = new Map<T, number>();
  const next = unpaired(before.length);
  for (let at = before.length - 1; at >= 0; --at) {
    next[at] = first.get(before[at]!) ?? -1;
    first.set(before[at]!, at);
  }
  return Int32Array.from(after, (value) => {
    const at = first.get(value) ?? -1;
    if (at >= 0) first.set(value, next[at]!);
    return at;
  });
}

/** Returns a longest common subsequence. Prefers one that leaves every element at its index. */
export function commonSubsequence<T>(before: readonly T[], after: readonly T[]): Pairing {
  const [from, to] = [indexesIn(before, new Set(after)), indexesIn(after, new Set(before))];
  const [a, b] = [from.map((at) => before[at]!), to.map((at) => after[at]!)];
  const common =
    (new Set(a).size < a.length || new Set(b).size < b.length ? shortestEdit(a, b) : null) ??
    longestChain(pairInOrder(a, b));
  const pairing = unpaired(after.length);
  common.forEach((source, at) => source >= 0 && (pairing[to[at]!] = from[source]!));
  if (before.length !== after.length) return pairing;
  const inPlace = Int32Array.from(after, (value, at) => (value === before[at] ? at : -1));
  return size(inPlace) >= size(pairing) ? inPlace : pairing;
}

/** Calls `visit` for each stretch between the pairs of an ascending `chain`. The ends are exclusive. */
export function forEachGap(
  chain: Pairing,
  oldLength: number,
  visit: (from: number, fromEnd: number, to: number, toEnd: number) => void,
): void {
  for (let from = 0, to = 0, at = 0; at <= chain.length; ++at) {
    const source = chain[at] ?? oldLength;
    if (source < 0) continue;
    if (source > from || at > to) visit(from, source, to, at);
    from = source + 1;
    to = at + 1;
  }
}

function size(pairing: Pairing): number {
  return pairing.reduce((count, source) => count + Number(source >= 0), 0);
}

function indexesIn<T>(values: readonly T[], wanted: Set<T>): number[] {
  return [...values.keys()].filter((at) => wanted.has(values[at]!));
}

/** Myers's O(ND) algorithm. Returns null if it needs more than EDITS_MAX edits. */
function shortestEdit<T>(a: T[], b: T[]): Pairing | null {
  // rows[d][i]: how far `a` is consumed with i deletions and d - i insertions.
  const rows: Int32Array[] = [];
  const inserts = (d: number, i: number): boolean =>
    i === 0 || (i < d && rows[d - 1]![i - 1]! < rows[d - 1]![i]!);
  const start = (d: number, i: number): number =>
    d === 0 ? 0 : inserts(d, i) ? rows[d - 1]![i]! : rows[d - 1]![i - 1]! + 1;
  for (let d = 0; d <= EDITS_MAX; ++d) {
    const row = (rows[d] = new Int32Array(d + 1));
    for (let i = 0; i <= d; ++i) {
      const shift = d - 2 * i;
      let x = start(d, i);
      while (x < a.length && x + shift < b.length && a[x] === b[x + shift]) ++x;
      row[i] = x;
      if (x < a.length || x + shift < b.length) continue;
      const pairing = unpaired(b.length);
      for (; d >= 0; --d) {
        for (let at = start(d, i); at < rows[d]![i]!; ++at) pairing[at + d - 2 * i] = at;
        if (d > 0 && !inserts(d, i)) --i;
      }
      return pairing;
    }
  }
  return null;
}
