// The edits that turn one string into another, word by word.
import { spliceOf } from "./difference.js";
import { commonSubsequence, forEachGap } from "./sequence.js";

/** A word, a run of spaces, or one other character. Scripts without spaces count by character. */
const TOKEN = /[\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}\p{sc=Thai}]|[\p{L}\p{N}\p{M}]+|\s+|./gsu;

export interface TextEdit {
  index: number;
  removed: number;
  inserted: string;
}

/** Returns the edits in order. Each index assumes that the earlier edits were made. */
export function wordEdits(before: string, after: string): TextEdit[] {
  const whole = spliceOf(before, after);
  if (whole.removed === 0 || whole.inserted === "") return before === after ? [] : [whole];
  const old = before.slice(whole.index, whole.index + whole.removed).match(TOKEN)!;
  const given = whole.inserted.match(TOKEN)!;
  const edits: TextEdit[] = [];
  let [index, next] = [whole.index, 0];
  forEachGap(commonSubsequence(old, given), old.length, (from, fromEnd, to, toEnd) => {
    for (; next < to; ++next) index += given[next]!.length;
    const edit = spliceOf(old.slice(from, fromEnd).join(""), given.slice(to, toEnd).join(""));
    edits.push({ ...edit, index: index + edit.index });
  });
  return edits;
}
