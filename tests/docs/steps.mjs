// Reads the code blocks and test markers of a Markdown page (README.md in this folder).
import { marked } from "marked";

const MARKER = /<!--\s*test:\s*(\w+)\s*(.*?)\s*-->/gs;
const BLOCK_MARKERS = ["file", "background", "fails", "output", "fragment", "skip"];
const LONE_MARKERS = ["hub", "stop", "browse"];

/**
 * Returns the page's steps in order, as `{ action, argument, language, code }`. The action is the marker's first
 * word, or "run" for a block without a marker. A block below a heading also has that `heading`.
 * Throws on an unknown or misplaced marker.
 */
export function readSteps(markdown) {
  const steps = [];
  let marker;
  let section;
  const requireNoMarker = () => {
    if (marker) throw new Error(`the marker "${marker.action} ${marker.argument}" is not followed by a code block`);
  };
  marked.walkTokens(marked.lexer(markdown), (token) => {
    if (token.type === "html") {
      for (const [, action, argument] of token.text.matchAll(MARKER)) {
        requireNoMarker();
        if (action === "skip" && !argument) throw new Error('the marker "skip" needs a reason');
        if (LONE_MARKERS.includes(action)) steps.push({ action, argument });
        else if (BLOCK_MARKERS.includes(action)) marker = { action, argument };
        else throw new Error(`unknown marker "${action}": expected one of ${[...BLOCK_MARKERS, ...LONE_MARKERS]}`);
      }
    } else if (token.type === "code") {
      const block = { language: token.lang ?? "", code: `${token.text}\n` };
      if (marker || block.language !== "text") steps.push({ action: "run", argument: "", ...section, ...marker, ...block });
      marker = undefined;
    } else if (token.type !== "space") {
      requireNoMarker();
      if (token.type === "heading") section = { heading: token.text };
    }
  });
  requireNoMarker();
  return steps.filter((step) => step.action !== "skip");
}

/** Returns whether the lines of `expected` appear in `output`, whole and in order. "..." matches any text. */
export function appearsIn(expected, output) {
  const escape = (text) => text.replace(/[.*+?^${}()|[\]\\]/g, "\\$&");
  const lines = output.split("\n").map((line) => line.trim());
  let next = 0;
  for (const wanted of expected.split("\n").map((line) => line.trim())) {
    if (wanted === "" || wanted === "...") continue;
    const pattern = new RegExp(`^${wanted.split("...").map(escape).join(".*")}$`);
    next = lines.findIndex((line, index) => index >= next && pattern.test(line)) + 1;
    if (next === 0) return false;
  }
  return true;
}
