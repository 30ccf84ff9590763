// Adds entries to a sorted list, with comparisons in proportion to those that are added.

/** Returns the elements of both in order. It sorts `added` in place. */
export function withSorted<T>(sorted: T[], added: T[], compare: (a: T, b: T) => number): T[] {
  const result: T[] = [];
  let next = 0;
  for (const one of added.sort(compare)) {
    let [low, high] = [next, sorted.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (compare(sorted[middle]!, one) < 0) low = middle + 1;
      else high = middle;
    }
    while (next < low) result.push(sorted[next++]!);
    result.push(one);
  }
  return result.concat(sorted.slice(next));
}
