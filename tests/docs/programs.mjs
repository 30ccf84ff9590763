// Builds a program from a template in programs/ and the code blocks of a guide (README.md in this folder).

/** Moves single-line imports to the top, each name once, since several blocks may import the same one. */
export function hoistImports(source) {
  const imports = new Set();
  const body = source.replace(/^import .*$/gm, (line) => {
    const [, names, module] = /^import \{ (.*) \} from ["'](.*)["']/.exec(line) ?? [];
    if (!names) imports.add(line);
    else for (const name of names.split(", ")) imports.add(`import { ${name} } from "${module}";`);
    return "";
  });
  return [...imports, body].join("\n");
}

/**
 * Replaces each line `@LANGUAGE: HEADING@` by the next such block. A line `@replace: OLD => NEW@` changes the block
 * after it. Returns the source and the blocks in it.
 */
export function fill(template, blocks) {
  const used = [];
  const replacements = [];
  const source = template.replace(/^ *@(\w+): (.+)@$/gm, (_line, word, argument) => {
    if (word === "replace") {
      replacements.push(argument.split(" => "));
      return "";
    }
    const block = blocks.find((next) => next.language === word && next.heading === argument && !used.includes(next));
    if (!block) throw new Error(`the guide has no further ${word} block under "${argument}"`);
    used.push(block);
    let code = block.code.trimEnd();
    for (const [old, replacement] of replacements.splice(0)) {
      if (!code.includes(old)) throw new Error(`the ${word} block under "${argument}" does not contain "${old}"`);
      code = code.split(old).join(replacement);
    }
    return code;
  });
  return { source, used };
}
