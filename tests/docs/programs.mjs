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

/** Replaces each line `@LANGUAGE: HEADING@` by the next such block. Returns the source and the blocks in it. */
export function fill(template, blocks) {
  const used = [];
  const source = template.replace(/^ *@(\w+): (.+)@$/gm, (_line, language, heading) => {
    const block = blocks.find((next) => next.language === language && next.heading === heading && !used.includes(next));
    if (!block) throw new Error(`the guide has no further ${language} block under "${heading}"`);
    used.push(block);
    return block.code.trimEnd();
  });
  return { source, used };
}
