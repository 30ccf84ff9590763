// The array methods that ES7 reports as one splice, each expressed as that splice.

export interface Splice {
  index: number;
  count: number;
  items: unknown[];
}

/** Maps a method's name to the splice that it makes of an array of `length` elements. */
export const SPLICES = new Map<string | symbol, (length: number, args: unknown[]) => Splice>([
  ["push", (length, items) => ({ index: length, count: 0, items })],
  ["pop", (length) => ({ index: Math.max(0, length - 1), count: Math.min(1, length), items: [] })],
  ["shift", (length) => ({ index: 0, count: Math.min(1, length), items: [] })],
  ["unshift", (_, items) => ({ index: 0, count: 0, items })],
  [
    "splice",
    (length, args) => {
      const start = integer(args[0]);
      const index = clamp(start < 0 ? length + start : start, length);
      const count = clamp(args.length === 1 ? length : integer(args[1]), length - index);
      return { index, count, items: args.slice(2) };
    },
  ],
]);

const integer = (value: unknown): number => Math.trunc(Number(value)) || 0;
const clamp = (value: number, max: number): number => Math.min(Math.max(value, 0), max);
