// Fractional indexes: strings that sort between two others. src/object/positions.hpp has the same algorithm.
import { valueIn } from "../base/maps.js";

const DIGITS = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
const POSITION = /^[0-9A-Za-z]*[1-9A-Za-z]$/;
const SALT_DIGITS = 4;
const FIRST_COUNTER = "V";
/** The widths that `stepOutward` gives a counter in its first millions of steps, by frequency. */
const COUNTER_WIDTHS = [2, 1, 4, 6];
/** Each run inside another adds about seven digits, so longer positions are only bisected. */
const PREFIX_DIGITS_MAX = 64;
/** A writer that has begun this many runs forgets them. */
const RUNS_MAX = 4096;

const digitAt = (position: string, index: number): number =>
  Math.max(0, DIGITS.indexOf(position[index] ?? "0"));

export const isPosition = (text: string): boolean => POSITION.test(text);

/** Adds or subtracts one, in a digit that lies further right the closer `from` is to that end of the range. */
function stepOutward(from: string, up: boolean): string {
  const extreme = up ? "z" : "0";
  let leading = 0;
  while (from[leading] === extreme) ++leading;
  const width = 2 * leading + 2;
  let at = width - 1;
  const stem = from.padEnd(width, "0");
  while (stem[at] === extreme) --at;
  return (stem.slice(0, at) + DIGITS.charAt(digitAt(stem, at) + (up ? 1 : -1))).padEnd(
    width,
    up ? "0" : "z",
  );
}

/** Returns a short stem that is above `low`, and below `high` with any suffix. */
function midpoint(low: string, high: string): string {
  for (let stem = "", bounded = true; ;) {
    const least = digitAt(low, stem.length);
    const most: number = bounded ? digitAt(high, stem.length) : DIGITS.length;
    stem += DIGITS.charAt((least + most) >> 1);
    if (most - least > 1) return stem;
    bounded = least === most;
  }
}

/** Its last digits are random, so that concurrent insertions differ. */
export function positionBetween(low: string | undefined, high: string | undefined): string {
  let position = "V0";
  if (low !== undefined)
    position = high === undefined ? stepOutward(low, true) : midpoint(low, high);
  else if (high !== undefined) position = stepOutward(high, false);
  for (let i = 0; i < SALT_DIGITS; ++i)
    position += DIGITS.charAt(1 + Math.floor(Math.random() * (DIGITS.length - 1)));
  return position;
}

const instances = new WeakMap<object, PositionRuns>();

/**
 * Draws the positions of one writer's insertions. Those that it makes side by side form a run: they share
 * a salted prefix and count behind it, so no concurrent insertion comes between them.
 */
export class PositionRuns {
  /** By prefix: the outermost counters so far. None is used twice, since an undo may restore it. */
  private readonly runs = new Map<string, { up: string; down: string }>();

  static of(writer: object): PositionRuns {
    return valueIn(instances, writer, () => new PositionRuns());
  }

  between(low: string | undefined, high: string | undefined): string {
    return (
      (low && this.extend(low, high, "up")) ??
      (high && this.extend(high, low, "down")) ??
      this.begin(positionBetween(low, high))
    );
  }

  private begin(prefix: string): string {
    if (prefix.length > PREFIX_DIGITS_MAX) return prefix;
    if (this.runs.size === RUNS_MAX) this.runs.clear();
    if (!this.runs.has(prefix)) this.runs.set(prefix, { up: FIRST_COUNTER, down: FIRST_COUNTER });
    return prefix + FIRST_COUNTER;
  }

  /** The next position, if `end` is in a run and `beyond` is not in it. */
  private extend(end: string, beyond: string | undefined, way: "up" | "down"): string | undefined {
    for (const width of COUNTER_WIDTHS) {
      const prefix = end.slice(0, -width);
      const counters = this.runs.get(prefix);
      if (!counters || beyond?.startsWith(prefix)) continue;
      do counters[way] = stepOutward(counters[way], way === "up");
      while (counters[way].endsWith("0"));
      // Another writer's position may have the prefix too.
      const next = prefix + counters[way];
      if (way === "up" ? next > end : next < end) return next;
    }
    return undefined;
  }
}
