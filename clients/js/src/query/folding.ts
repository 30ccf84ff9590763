// The form in which queries compare and search text: without case and accents.
// tools/unicode_folding.ts generates the C++ table from this function.

const REPLACED: Record<string, string> = {
  ß: "ss",
  ς: "σ",
  æ: "ae",
  œ: "oe",
  ø: "o",
  ł: "l",
  đ: "d",
  ı: "i",
};

const folded = new Map<string, string>();

function foldPoint(point: string): string {
  const result =
    folded.get(point) ??
    point
      .normalize("NFKD")
      .toLowerCase()
      .replace(/[\u0300-\u036f]/g, "")
      .replace(/[ßςæœøłđı]/g, (letter) => REPLACED[letter]!);
  folded.set(point, result);
  return result;
}

/** Folds each code point on its own, so the result for a text begins with that for its start. */
export function fold(text: string): string {
  return text.replace(/[^\0-\x7f]/gu, foldPoint).toLowerCase();
}
