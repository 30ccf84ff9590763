// Fractional indexes: strings that sort between two others. src/object/positions.hpp has the same algorithm.

const DIGITS = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
const POSITION = /^[0-9A-Za-z]*[1-9A-Za-z]$/;
const SALT_DIGITS = 4;

const digitAt = (position: string, index: number): number => Math.max(0, DIGITS.indexOf(position[index] ?? "0"));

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
  return (stem.slice(0, at) + DIGITS.charAt(digitAt(stem, at) + (up ? 1 : -1))).padEnd(width, up ? "0" : "z");
}

/** Returns a short stem that is above `low`, and below `high` with any suffix. */
function midpoint(low: string, high: string): string {
  for (let stem = "", bounded = true; ; ) {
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
  if (low !== undefined) position = high === undefined ? stepOutward(low, true) : midpoint(low, high);
  else if (high !== undefined) position = stepOutward(high, false);
  for (let i = 0; i < SALT_DIGITS; ++i) position += DIGITS.charAt(1 + Math.floor(Math.random() * (DIGITS.length - 1)));
  return position;
}
