// @ts-check
// Rewrites the compiled ES modules into forms that a program's minifier, such as esbuild, does not find.
import { readFileSync, writeFileSync } from "node:fs";
import { basename } from "node:path";
import { minify } from "terser";
import ts from "typescript";

const { factory, SyntaxKind } = ts;

/** @param {ts.Statement} node */
function asArrow(node) {
  if (!ts.isFunctionDeclaration(node) || !node.name || !node.body || node.asteriskToken)
    return node;
  if (ts.getOriginalNode(node, ts.isFunctionDeclaration).parameters[0]?.name.getText() === "this")
    return node;
  const { name, modifiers, parameters, body } = node;
  /** @param {ts.SyntaxKind} kind */
  const only = (kind) => modifiers?.filter(ts.isModifier).filter((each) => each.kind === kind);
  const async = only(SyntaxKind.AsyncKeyword);
  const arrow = factory.createArrowFunction(async, [], parameters, undefined, undefined, body);
  const constant = factory.createVariableDeclaration(name, undefined, undefined, arrow);
  return factory.createVariableStatement(
    only(SyntaxKind.ExportKeyword),
    factory.createVariableDeclarationList([constant], ts.NodeFlags.Const),
  );
}

/**
 * Turns a module's functions into constants. A module that uses one ahead of its definition then fails to load.
 * @type {ts.TransformerFactory<ts.SourceFile>}
 */
export const toArrows = () => (file) =>
  file.fileName.endsWith(".cts")
    ? file
    : factory.updateSourceFile(file, file.statements.map(asArrow));

/** @param {string} path */
export async function compress(path) {
  const { code, map } = await minify(readFileSync(path, "utf8"), {
    module: true,
    ecma: 2020,
    mangle: false,
    keep_classnames: true,
    // Inlined functions compress badly, and are made again at each call.
    compress: { passes: 3, inline: 1, reduce_funcs: false, keep_fargs: false },
    format: { beautify: true, preserve_annotations: true },
    sourceMap: { content: readFileSync(`${path}.map`, "utf8"), url: `${basename(path)}.map` },
  });
  writeFileSync(path, String(code));
  writeFileSync(`${path}.map`, String(map));
}
