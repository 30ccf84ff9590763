// The text that the users of this folder write. Words repeat, so that a diff has choices to make.
export const SENTENCES = ["We bring the plans on Monday.", "The plans are ready, and we bring them."];
/** The last block of every document. Only the second user writes there. */
export const FOOTER = "Footer";

export const someWords = (chance) => chance.pick(["a", " ", "the ", "plans", " and we ", "Monday.", "ä", "bring the plans"]);

/** Draws a short range of the positions from `first` to `last`. */
export function someRange(chance, first, last) {
  const from = chance.from(first, last);
  return [from, Math.min(last, from + chance.pick([1, 3, 9, 20]))];
}
