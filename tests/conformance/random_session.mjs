// Draws a session of edits, undos and redos for resume_cases.mjs.
import { operate } from "./recover.mjs";

const STEPS = 40;

/** Returns an operation that changes `board`, whose text `plain` has `length` characters. `name` is a new value. */
function draw(chance, { board, length }, name) {
  const pick = (all) => all[chance.below(all.length)];
  const key = `k${chance.below(3)}`;
  const choices = [
    ["set", "/locked", name],
    ["set", `/tree/${key}`, { title: name, tags: [name] }],
    ["push", pick(["/todo", "/done"]), { id: name, tags: [name] }],
    ["count", "/columns/0/cards/0/votes", 1 + chance.below(5)],
    ["type", "/plain", [{ retain: chance.from(1, length) }, { insert: name }]],
    ["type", "/rich", [{ retain: chance.from(1, 10), attributes: { color: name } }]],
  ];
  if (length > 4) choices.push(["type", "/plain", [{ retain: chance.from(1, length - 3) }, { delete: 3 }]]);
  for (const holder of ["tree", "todo", "done"]) {
    const step = pick(Object.keys(board[holder]));
    if (step === undefined) continue;
    const [at, { tags }] = [`/${holder}/${step}`, board[holder][step]];
    choices.push(["remove", at], ["set", `${at}/title`, name]);
    if (tags) choices.push(tags.length > 0 && chance.chance(0.5) ? ["remove", `${at}/tags/${chance.below(tags.length)}`] : ["push", `${at}/tags`, name]);
    if (holder === "todo") choices.push(["move", at, "done"]);
  }
  return pick(choices);
}

function after(state, operation) {
  let { board, length } = structuredClone(state);
  const [kind, pointer, value] = operation;
  if (pointer === "/plain") length += value[1].insert?.length ?? -value[1].delete;
  else if (kind === "move") board.done.push(...board.todo.splice(Number(pointer.split("/")[2]), 1));
  else if (kind !== "type" && kind !== "count") operate(board, operation);
  return { board, length, operation };
}

/** `ours` has all steps, and `then` the operations that are not undone in the end. */
export function randomSession(chance, initial) {
  const [ours, done] = [[], [{ board: initial, length: initial.plain.text.length }]];
  let undone = [];
  for (let step = 0; step < STEPS; ++step) {
    if (undone.length > 0 && chance.chance(0.25)) {
      done.push(undone.pop());
      ours.push("redo");
    } else if (done.length > 1 && chance.chance(0.3)) {
      undone.push(done.pop());
      ours.push("undo");
    } else {
      done.push(after(done.at(-1), draw(chance, done.at(-1), `v${step}`)));
      ours.push(done.at(-1).operation);
      undone = [];
    }
  }
  return { ours, then: done.slice(1).map(({ operation }) => operation) };
}
