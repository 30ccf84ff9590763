// Finds the objects in which each word of a text begins a word. It equals src/query/search.cpp.
import { encodeUtf8 } from "lib0/string";
import { malformed } from "../base/error.js";
import { patternOf } from "../protocol/rules.js";
import { fold } from "./folding.js";
import { project } from "./projection.js";
import { stringsIn } from "./texts.js";
import type { TextTree } from "./texts.js";

const BYTES_MAX = 1024;
const WORDS_MAX = 32;
/** An excerpt, and its part before the first match, in UTF-16 code units. */
const EXCERPT_UNITS = 200;
const LEAD_UNITS = 60;

// These are strings, so that an engine without Unicode properties fails only at a search.
const LETTER = "[\\p{L}\\p{N}]";
/** A character of a script without spaces between its words. Thai shares the apostrophe U+02BC with Latin. */
const UNSPACED = `(?=${LETTER})(?!\\p{scx=Latin})[\\p{scx=Han}\\p{scx=Hiragana}\\p{scx=Katakana}\\p{scx=Hangul}\\p{scx=Thai}]\\p{M}*`;
const SPACED = `(?!${UNSPACED})${LETTER}\\p{M}*`;

/** The folded texts of the objects for the paths of the last search, since the next one differs by a keystroke. */
let cache = { paths: "", folded: new WeakMap<object, string>() };

export class Search {
  private readonly endsInWord = new RegExp(`${SPACED}$`, "u");
  private readonly folded: WeakMap<object, string>;

  /** Returns null if `text` has no words. Throws 400. */
  static of(text: string, paths: readonly string[]): Search | null {
    if (!text) return null;
    const tooMany = (limit: string): Error =>
      malformed(`invalid option "search": it has more than ${limit}`);
    if (encodeUtf8(text).length > BYTES_MAX) throw tooMany(`${BYTES_MAX} bytes`);
    const words = fold(text).matchAll(new RegExp(`((?:${SPACED})+)|(?:${UNSPACED})+`, "gu"));
    const needles = new Map(Array.from(words, ([word, spaced]) => [word, spaced !== undefined]));
    if (needles.size > WORDS_MAX) throw tooMany(`${WORDS_MAX} words`);
    return needles.size > 0 ? new Search([...needles], paths) : null;
  }

  private constructor(
    private readonly needles: [word: string, beginsWord: boolean][],
    private readonly paths: readonly string[],
  ) {
    if (cache.paths !== paths.join()) cache = { paths: paths.join(), folded: new WeakMap() };
    this.folded = cache.folded;
  }

  /** `tree` is undefined if `data` has all of the object's texts. Neither may ever change. */
  finds(data: object, tree?: TextTree): boolean {
    let text = this.folded.get(tree ?? data);
    if (text === undefined)
      this.folded.set(tree ?? data, (text = fold(this.textsIn(data, tree).join("\n"))));
    return this.needles.every((needle) => this.indexIn(text, needle) >= 0);
  }

  /** Returns the part around the first match, in the first text that has the most words. */
  excerptOf(data: object, tree?: TextTree): string {
    let [best, matches] = ["", [] as number[]];
    for (const text of this.textsIn(data, tree)) {
      const folded = fold(text);
      const found = this.needles.map((each) => this.indexIn(folded, each)).filter((at) => at >= 0);
      if (found.length > matches.length) [best, matches] = [text, found];
      if (matches.length === this.needles.length) break;
    }
    return best.length <= EXCERPT_UNITS
      ? best
      : partAround(best, sourceOf(best, Math.min(...matches)));
  }

  private textsIn(data: object, tree: TextTree = { data }): string[] {
    if (this.paths.length === 0) return stringsIn(tree);
    const patterns = this.paths.map((path) => {
      const [prefix = "", root = "data"] = /^(?!\/)(.*?):(?=\/|$)/s.exec(path) ?? [];
      return [root, ...patternOf(path.slice(prefix.length))];
    });
    return stringsIn(project(tree, patterns));
  }

  private indexIn(folded: string, [word, beginsWord]: [string, boolean]): number {
    let at = folded.indexOf(word);
    while (at > 0 && beginsWord && this.continuesWord(folded, at))
      at = folded.indexOf(word, at + 1);
    return at;
  }

  private continuesWord(folded: string, at: number): boolean {
    const before = folded[at - 1]!;
    return before < "\x80"
      ? (before >= "a" && before <= "z") || (before >= "0" && before <= "9")
      : this.endsInWord.test(folded.slice(Math.max(at - 16, 0), at));
  }
}

/** Returns where the character begins whose folded form is at `index` of the folded text. */
function sourceOf(text: string, index: number): number {
  let at = 0;
  for (const point of text) {
    if ((index -= point < "\x80" ? 1 : fold(point).length) < 0) break;
    at += point.length;
  }
  return at;
}

/** Cuts at spaces, where there are any, and never within a surrogate pair. */
function partAround(text: string, match: number): string {
  const whole = (at: number): number => (text.codePointAt(at - 1)! > 0xffff ? at - 1 : at);
  let start = whole(Math.max(match - LEAD_UNITS, 0));
  const firstSpace = text.indexOf(" ", start);
  if (start > 0 && firstSpace >= 0 && firstSpace < match) start = firstSpace + 1;
  const end = whole(start + EXCERPT_UNITS);
  const lastSpace = text.lastIndexOf(" ", end - 1);
  return text.slice(start, end < text.length && lastSpace > match ? lastSpace : end);
}
