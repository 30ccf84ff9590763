// The characters that a rejected edit has typed, for showing them. Its writes have one splice for each key.
import type { Run } from "../../document/version.js";
import type { Write } from "../writes.js";
import type { MemberEdit, Patch, PatchNode } from "./patch.js";

/** Uses the `patches`, which lack the characters that were erased again, or else the `writes`. */
export function typedText(patches: Patch[], writes: readonly Write[]): string {
  const passages =
    patches.length > 0
      ? patches.flatMap(({ roots }) => roots.flatMap(passagesIn))
      : [writes.map((write) => (write.type === "splice" ? textOnly(write.inserted) : "")).join("")];
  return passages.filter(Boolean).join("\n");
}

const textOnly = (value: unknown): string => (typeof value === "string" ? value : "");
const joined = (runs: Run[]): string => runs.map(({ insert }) => textOnly(insert)).join("");

function passagesIn({ members = [], splices = [], text = [], children }: PatchNode): string[] {
  return [
    ...members.flatMap(passagesOfMember),
    ...splices.flatMap(({ inserted }) =>
      inserted.flatMap(({ value, move }) => (move ? [] : textsIn(value))),
    ),
    ...text.map((edit) => ("inserted" in edit ? joined(edit.inserted) : "")),
    ...children.flatMap(passagesIn),
  ];
}

function passagesOfMember(edit: MemberEdit): string[] {
  if (!("value" in edit)) return [];
  const texts = textsIn(edit.value);
  if (!("was" in edit)) return texts;
  // The first key has replaced a string by a text, which has its characters too.
  const [now, was] = [[...texts.join("")], [...edit.was!]];
  let [start, end] = [0, 0];
  while (start < was.length && now[start] === was[start]) ++start;
  const rest = Math.min(now.length, was.length) - start;
  while (end < rest && now.at(-1 - end) === was.at(-1 - end)) ++end;
  return [now.slice(start, now.length - end).join("")];
}

/** The live texts in a typed form. */
function textsIn(typed: unknown): string[] {
  const { delta, children, values, entries } = (typed ?? {}) as {
    delta?: Run[];
    children?: unknown[];
    values?: unknown[];
    entries?: object;
  };
  return delta
    ? [joined(delta)]
    : (children ?? values ?? Object.values(entries ?? {})).flatMap(textsIn);
}
