// Shrinks and prints the script of a failed run.

/** Removes steps for as long as `fails(script)` holds, or until `deadline` on the scale of performance.now(). */
export async function shrink(script, fails, deadline) {
  for (let size = Math.ceil(script.length / 2), isLastPass = false; ; size = Math.ceil(size / 2)) {
    const length = script.length;
    for (let end = script.length; end > 0 && performance.now() < deadline; end -= size) {
      const shorter = [...script.slice(0, Math.max(0, end - size)), ...script.slice(end)];
      if (await fails(shorter)) script = shorter;
    }
    isLastPass = size === 1 && script.length === length;
    if (isLastPass || performance.now() >= deadline) return script;
  }
}

export function describeStep({ by = "", event, argument, change, place, target, index, number, idiom }) {
  const words = change
    ? [change, place, target, index !== undefined && `at ${index}`, `(edit ${number}, ${idiom})`]
    : [event, argument !== undefined && String(argument)];
  return `  ${by.padEnd(5)}${words.filter(Boolean).join(" ")}`;
}

export function describe({ writers, features }, script) {
  const cast = Object.entries(writers).map(([name, kind]) => `${name} (${kind})`);
  return [`  with ${cast.join(", ")}${features.includes("schema") ? ", and the schema" : ""}`, ...script.map(describeStep)].join("\n");
}
