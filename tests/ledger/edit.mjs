// Draws an edit, and performs it: a change (changes.mjs) at a place, written in an idiom (idioms/).
// An edit at two places has a second change under `and`, and names the idiom that makes `both`.
import { isDeepStrictEqual } from "node:util";
import { isWithin, nodesOf, tokensOf } from "./board.mjs";
import { CHANGES } from "./changes.mjs";
import { effectsOf } from "./effects.mjs";
import { idiomsFor } from "./idioms/idiom.mjs";
import { Fault } from "./model.mjs";

const LETTERS = "_ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
/** Edits in one run. Each needs a letter, and a bit of the counter. */
export const EDITS_MAX = LETTERS.length - 1;
/** The probability that a JavaScript writer makes a further edit in the same turn. */
const SAME_TURN = 0.25;
/** The probabilities that an edit writes at two places, and that it then has a half that may be rejected. */
const [TWO_PLACES, RISKY] = [0.3, 0.7];
/** With the feature "exceptions", the probabilities that an edit writes at two places, and that such a transaction then throws. */
const [TWO_PLACES_WITH_EXCEPTIONS, THROWS] = [0.7, 0.6];

/** Returns `container` with `value` at `path`, or without that member if `value` is undefined. */
export function withValue(container, [step, ...rest], value) {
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
  const after = withValue(copy, node.path, planned.next);
  return { ...node, ...planned, after: planned.archives ? { ...after, archive: [...after.archive, planned.archives] } : after };
}

/** The changes of a step: none for an event, and two for an edit at two places. */
export const halvesOf = (step) => (step.change ? [step, step.and ?? []].flat() : []);

/** Plans the changes of a step one after the other. Returns the edit with its `halves` if there are two, or null. */
function planStep(copy, step, table) {
  const halves = [];
  for (const half of halvesOf(step)) {
    const edit = plan(halves.at(-1)?.edit.after ?? copy, half);
    const idiom = half.idiom && idiomsFor(table, half.change)[half.idiom];
    if (!edit || (idiom && !allows(idiom, edit))) return null;
    halves.push({ step: half, edit, idiom });
  }
  if (halves.length === 1) return halves[0].edit;
  const [a, b] = halves.map(({ edit }) => edit);
  if (isWithin(a.place, b.place) || isWithin(b.place, a.place) || (a.replaces && b.replaces)) return null;
  // The plan only guesses the IDs that these get, and the second half may assign the whole board.
  if (["ordered", "counter"].includes(a.layout.type)) return null;
  const edit = { halves, after: b.after, path: a.path.slice(0, a.path.findIndex((key, i) => key !== b.path[i])) };
  return allows(table.both[step.both], edit) ? edit : null;
}

const allows = (idiom, edit) => idiom.condition?.(edit) ?? true;

/** Draws a change of one of `nodes` that the run's features allow, or null. */
function chooseChange(run, nodes, chance, number, isWanted = () => true) {
  const applies = (change) => (node) => change.on(node) && isWanted(change, node);
  const options = Object.entries(CHANGES)
    .filter(([, { reorders }]) => !(reorders && run.setup.features.includes("strict lists")))
    .filter(([name]) => !(/^(create|drop)/.test(name) && run.setup.features.includes("only defaults")))
    .filter(([, change]) => (!change.needs || run.setup.features.includes(change.needs)) && nodes.some(applies(change)))
    .map(([name, { weight = 1 }]) => [weight * 10, name]);
  if (options.length === 0) return null;
  const change = chance.weighted(options);
  const node = chance.pick(nodes.filter(applies(CHANGES[change])));
  return { change, place: node.place, number, ...CHANGES[change].choose?.(node, chance) };
}

/** Draws the name of an idiom for `step` that `isWanted`, if the step applies to `copy`. */
function chooseIdiom(writer, copy, step, chance, isWanted) {
  const edit = step && plan(copy, step);
  const idioms = Object.entries(edit ? idiomsFor(writer.idioms, step.change) : {});
  return chance.pick(idioms.filter(([, idiom]) => isWanted(idiom) && allows(idiom, edit)))?.[0];
}

const nodesInPlay = ({ setup }, copy) => nodesOf(copy).filter(({ path }) => setup.members.includes(path[0]));

/** Draws an edit at two places, or null. Most have one half that may be rejected, if the run has any such change. */
function chooseBoth(run, writer, copy, chance, number) {
  const [both, { isTransaction }] = chance.pick(Object.entries(writer.idioms.both).flatMap((entry) => (entry[1].isTransaction ? [entry, entry] : [entry])));
  const fits = (change) => isTransaction || !change.special;
  const risky = chance.chance(RISKY) && chooseChange(run, nodesOf(copy), chance, number, (change, node) => fits(change) && (change.risky || (node.guarded && run.setup.members.includes(node.path[0]))));
  const halves = [risky, null].map((half) => half || chooseChange(run, nodesInPlay(run, copy), chance, number, fits));
  if (halves.includes(null)) return null;
  if (chance.chance(0.5)) halves.reverse();
  halves[1].number++;
  for (const half of isTransaction ? halves : []) {
    half.idiom = chooseIdiom(writer, copy, half, chance, (idiom) => !idiom.fromCopy && !idiom.alone);
    if (!half.idiom) return null;
  }
  const step = { ...halves[0], and: halves[1], both };
  if (run.setup.features.includes("exceptions") && isTransaction && chance.chance(THROWS)) step.throws = true;
  return planStep(copy, step, writer.idioms) && step;
}

function chooseOne(run, writer, copy, chance, number, fromCopy) {
  const step = chooseChange(run, nodesInPlay(run, copy), chance, number);
  const idiom = chooseIdiom(writer, copy, step, chance, (each) => Boolean(each.fromCopy) === fromCopy);
  return idiom && { ...step, idiom };
}

/** Draws the step of an edit that `writer` can make in one of the run's members, or null. */
export async function chooseEdit(run, writer, chance, number) {
  const held = run.copies.get(writer);
  const fromCopy = Boolean(held) && chance.chance(0.7);
  const copy = fromCopy ? held.copy : await run.read(writer);
  if (!copy) return null;
  const mayBeBoth = !fromCopy && writer.idioms.both && number < EDITS_MAX && run.setup.features.includes("two places");
  const twoPlaces = run.setup.features.includes("exceptions") ? TWO_PLACES_WITH_EXCEPTIONS : TWO_PLACES;
  for (let attempt = 0; attempt < 10; attempt++) {
    const step = mayBeBoth && chance.chance(twoPlaces) ? chooseBoth(run, writer, copy, chance, number) : chooseOne(run, writer, copy, chance, number, fromCopy);
    if (step) return { by: writer.name, ...step, ...(writer.disk && chance.chance(SAME_TURN) && { keepsTurn: true }) };
  }
  return null;
}

/** Whether `error` is a correct refusal to write. */
function isRefusal(error, idiom, halves) {
  // The hub writes "*" for the key of a card's hidden member.
  if (error.code === 403 && /hidden|secret|remove \/cards\/\*\/\* /.test(error.message)) return true;
  if (idiom.fromCopy && (error.code === 412 || error.reason === "base_conflict")) return true;
  return [403, 422].includes(error.code) && halves.some(({ edit, step }) => edit.guarded || CHANGES[step.change].risky);
}

/** An idiom gets values of its own, since a client may keep or freeze them. */
function withOwnValues(edit) {
  const { after, next, element, halves } = edit;
  return { ...edit, ...structuredClone({ after, next, element }), halves: halves?.map((half) => ({ ...half, edit: withOwnValues(half.edit) })) };
}

/** Throws a Fault of this `kind` unless the writer's copy has the tokens of `expected`. */
async function expectCopy(run, writer, expected, kind) {
  await writer.settle?.();
  const shown = await run.read(writer);
  if (!expected || isDeepStrictEqual(tokensOf(shown), tokensOf(expected))) return;
  const differences = Object.keys({ ...shown, ...expected }).filter((member) => !isDeepStrictEqual(shown[member], expected[member]))
    .map((member) => `${member} = ${JSON.stringify(shown[member])}, not ${JSON.stringify(expected[member])}`);
  throw new Fault(kind, `${writer.name} has ${differences.join("; ")}`);
}

/** A copy's replacement of an element that has gone since may overwrite the plain value that now has its index. */
function overwrittenAtIndex(current, { place, index, replaces }) {
  const list = nodesOf(current).find((node) => node.place === place)?.value ?? [];
  return typeof list[index] === "string" && !list.includes(replaces) ? [{ token: list[index], place: `${place}/#${list[index]}`, all: false }] : [];
}

export async function performEdit(run, writer, step) {
  const idiom = step.both ? writer.idioms.both[step.both] : idiomsFor(writer.idioms, step.change)[step.idiom];
  if (idiom.atOnce || !writer.link) await run.sync(writer);
  const { copy: before, basis } = idiom.fromCopy ? (run.copies.get(writer) ?? {}) : { copy: await run.read(writer) };
  const edit = before && planStep(before, step, writer.idioms);
  if (!edit) return;
  run.copies.delete(writer);
  const { after, halves = [{ step, edit, idiom }] } = edit;
  const { turn } = writer;
  const current = idiom.fromCopy && edit.replaces && writer.link && (await run.read(writer));
  try {
    await writer.write(idiom, withOwnValues(edit), step);
  } catch (error) {
    const lacksSpace = error.code === 413 && error.reason === "tenant_full" && run.hub.tenantLimit !== null;
    if (!isRefusal(error, idiom, halves) && !lacksSpace && !(error.code === 403 && run.roles?.mayRefuse(writer))) throw new Fault("write failed", error.message);
    if (!idiom.fromCopy) await expectCopy(run, writer, before, "half of a failed call");
    return;
  }
  // The ledger does not learn its tokens, so any that appears later is an `unknown token`.
  if (step.throws) return expectCopy(run, writer, before, "half of a failed call");
  const movesOf = ({ edit }) => edit.moves?.map((name) => `${edit.place}/#${name}`) ?? [];
  // Within a transaction, a record's removal and insertion are one edit.
  const declares = ({ edit, idiom: its }) => !its?.copies || (edit.layout.of.name && (its.copies === "strings" || step.both));
  const moved = halves.flatMap(movesOf);
  const declared = run.ledger.hasHub && !writer.isStock ? halves.filter((half) => half.edit.moves && declares(half)).flatMap(movesOf) : [];
  const overwrote = halves.flatMap(({ edit }) => (edit.destroys ? [edit.place] : []));
  const [replaces] = halves.filter(({ edit }) => edit.replaces).map(({ step, edit, idiom }) =>
    ({ token: edit.replaces, by: `t${step.number}`, inPlace: idiom?.byIndex || !edit.layout.of.name }));
  const effects = effectsOf(before, after, { moved, declared, destroyed: overwrote });
  if (current) effects.takes.push(...overwrittenAtIndex(current, edit));
  const recorded = run.ledger.record(writer.name, effects, { basis, replaces, dependent: idiom.dependent || writer.disk?.isBlocked, turn, isStock: writer.isStock, isCompound: halves.length > 1 });
  recorded.defaults = halves.filter(({ step }) => step.change === "add the default").map(({ edit }) => edit.place);
  Object.assign(recorded, { moved, overwrote, fromCopy: idiom.fromCopy, isOffline: run.ledger.hasHub && run.isOffline(writer), connection: writer.link?.connections });

  await expectCopy(run, writer, !idiom.fromCopy && after, "wrong result");
  if (idiom.atOnce || !writer.link) await run.sync(writer);
}
