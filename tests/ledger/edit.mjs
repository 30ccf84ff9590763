// Draws an edit, and performs it: a change (changes.mjs) at a place, written in an idiom (idioms/).
import { isDeepStrictEqual } from "node:util";
import { nodesOf, tokensOf } from "./board.mjs";
import { CHANGES } from "./changes.mjs";
import { effectsOf } from "./effects.mjs";
import { idiomsFor } from "./idioms/idiom.mjs";
import { Fault } from "./model.mjs";

const LETTERS = "_ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
/** Edits in one run. Each needs a letter, and a bit of the counter. */
export const EDITS_MAX = LETTERS.length - 1;
/** The probability that a JavaScript writer makes a further edit in the same turn. */
const SAME_TURN = 0.25;

/** Returns `container` with `value` at `path`, or without that member if `value` is undefined. */
function withValue(container, [step, ...rest], value) {
  const copy = Array.isArray(container) ? [...container] : { ...container };
  copy[step] = rest.length > 0 ? withValue(container[step], rest, value) : value;
  if (copy[step] === undefined) delete copy[step];
  return copy;
}

/** Returns what an idiom needs in order to perform `step` on `copy`, or null if the step does not apply to it. */
function plan(copy, step) {
  const [node, twin] = nodesOf(copy).filter(({ place }) => place === step.place);
  const change = CHANGES[step.change];
  if (!node || twin || !change.on(node)) return null;
  // A record that concurrent moves have doubled may have this place in only one of its copies.
  const record = step.place.match(/^.*#[^/]+/)?.[0];
  if (record && nodesOf(copy).filter(({ place }) => place === record).length > 1) return null;
  const planned = change.plan(node, { ...step, token: `t${step.number}`, letter: LETTERS[step.number] });
  if (!planned) return null;
  return { ...node, ...planned, after: withValue(copy, node.path, planned.next) };
}

const allows = (idiom, edit) => idiom.condition?.(edit) ?? true;

/** Draws the step of an edit that `writer` can make in one of the run's members, or null. */
export async function chooseEdit(run, writer, chance, number) {
  const held = run.copies.get(writer);
  const fromCopy = Boolean(held) && chance.chance(0.7);
  const copy = fromCopy ? held.copy : await run.read(writer);
  if (!copy) return null;
  const nodes = nodesOf(copy).filter(({ path }) => run.setup.members.includes(path[0]));
  const options = Object.entries(CHANGES)
    .filter(([, { on, needs }]) => nodes.some(on) && (!needs || run.setup.features.includes(needs)))
    .map(([name, { weight = 1 }]) => [weight * 10, name]);
  for (let attempt = 0; attempt < 10 && options.length > 0; attempt++) {
    const change = chance.weighted(options);
    const node = chance.pick(nodes.filter(CHANGES[change].on));
    const step = { by: writer.name, change, place: node.place, number, ...CHANGES[change].choose?.(node, chance) };
    const edit = plan(copy, step);
    const idioms = Object.entries(edit ? idiomsFor(writer.idioms, change) : {});
    const [idiom] = chance.pick(idioms.filter(([, each]) => Boolean(each.fromCopy) === fromCopy && allows(each, edit))) ?? [];
    if (idiom) return { ...step, idiom, ...(writer.disk && chance.chance(SAME_TURN) && { keepsTurn: true }) };
  }
  return null;
}

/** Whether `error` is a correct refusal to write, after which nothing has changed. */
function isRefusal(error, idiom, edit, step) {
  if (error.code === 403 && /hidden|secret/.test(error.message)) return true;
  if (idiom.fromCopy && error.code === 412) return true;
  return [403, 422].includes(error.code) && (edit.guarded || CHANGES[step.change].needs === "schema");
}

export async function performEdit(run, writer, step) {
  const idiom = idiomsFor(writer.idioms, step.change)[step.idiom];
  if (idiom.atOnce || !writer.link) await run.sync(writer);
  const { copy: before, basis } = idiom.fromCopy ? (run.copies.get(writer) ?? {}) : { copy: await run.read(writer) };
  const edit = before && plan(before, step);
  if (!edit || !allows(idiom, edit)) return;
  run.copies.delete(writer);
  const { after } = edit;
  const { turn } = writer;
  try {
    // The idiom gets values of its own, since a client may keep or freeze them.
    await writer.write(idiom, { ...edit, ...structuredClone({ after, next: edit.next, element: edit.element }) }, step);
  } catch (error) {
    if (isRefusal(error, idiom, edit, step)) return;
    throw new Fault("write failed", error.message);
  }
  const moved = edit.moves?.map((name) => `${edit.place}/#${name}`);
  const effects = effectsOf(before, after, { moved, destroyed: edit.destroys ? [edit.place] : [] });
  const replaces = edit.replaces && { token: edit.replaces, by: `t${step.number}`, inPlace: idiom.byIndex || !edit.layout.of.name };
  const recorded = run.ledger.record(writer.name, effects, { basis, replaces, dependent: idiom.dependent, turn });
  Object.assign(recorded, { moved, overwrote: edit.destroys && edit.place });

  await writer.settle?.();
  const shown = await run.read(writer);
  if (!idiom.fromCopy && !isDeepStrictEqual(tokensOf(shown), tokensOf(after))) {
    const [member] = edit.path;
    throw new Fault("wrong result", `${writer.name} has ${member} = ${JSON.stringify(shown[member])}, not ${JSON.stringify(after[member])}`);
  }
  if (idiom.atOnce || !writer.link) await run.sync(writer);
}
