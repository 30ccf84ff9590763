// Shrinks and prints the script of a failed run.

/** Removes ever shorter runs of steps for as long as `fails` holds. */
async function withFewerSteps(found, fails) {
  for (let size = Math.ceil(found.script.length / 2); size > 0; size = size === 1 ? 0 : Math.ceil(size / 2)) {
    for (let end = found.script.length; end > 0; end -= size) {
      const { setup, script } = found;
      found = (await fails(setup, [...script.slice(0, Math.max(0, end - size)), ...script.slice(end)])) ?? found;
    }
  }
  return found;
}

async function withFewerWriters(found, fails) {
  for (const name of Object.keys(found.setup.writers).reverse()) {
    const { [name]: _, ...writers } = found.setup.writers;
    if (`${name}2` in writers) continue; // its second tab needs it
    found = (await fails({ ...found.setup, writers }, found.script.filter(({ by }) => by !== name))) ?? found;
  }
  return found;
}

/** Tries each half of a transaction as an edit of its own. */
async function withFewerHalves(found, fails) {
  for (let i = 0; i < found.script.length; i++) {
    const { setup, script } = found;
    const { and, both: _, throws: _throws, ...first } = script[i];
    for (const half of and?.idiom ? [first, { ...and, by: first.by }] : []) {
      const shorter = await fails(setup, script.map((step, at) => (at === i ? half : step)));
      found = shorter ?? found;
      if (shorter) break;
    }
  }
  return found;
}

/**
 * Shrinks `found`, a `{ setup, script, fault }`, until nothing more can go. `fails(setup, script)`
 * resolves to the same for a run that still fails, or to null.
 */
export async function shrink(found, fails) {
  for (let previous; found !== previous; ) {
    previous = found;
    found = await withFewerSteps(await withFewerWriters(found, fails), fails);
    found = await withFewerHalves(found, fails);
  }
  return found;
}

const wordsOf = ({ change, place, target, index, number, idiom }) =>
  [change, place, target, index !== undefined && `at ${index}`, `(edit ${number}${idiom ? `, ${idiom}` : ""})`];

export function describeStep(step) {
  const { by = "", event, argument, change, and, both, throws, keepsTurn } = step;
  const words = change
    ? [both && `${both}:`, ...wordsOf(step), ...(and ? ["and", ...wordsOf(and)] : []), throws && "and throw", keepsTurn && "and in the same turn:"]
    : [event, argument !== undefined && String(argument)];
  return `  ${by.padEnd(5)}${words.filter(Boolean).join(" ")}`;
}

export function describe({ writers, features }, script) {
  const cast = Object.entries(writers).map(([name, kind]) => `${name} (${kind})`);
  return [`  with ${cast.join(", ")}${features.includes("schema") ? ", and the schema" : ""}`, ...script.map(describeStep)].join("\n");
}
