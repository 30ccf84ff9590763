// @ts-check
// Shortens the names of `private` members in the compiled ES modules, which a program's minifier cannot do.
// docs/internals/decisions/0119-npm-package.md has the conditions under which a name is safe to change.
import { readFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { build } from "esbuild";
import ts from "typescript";

/** Private members that tests read. */
const READ_BY_TESTS = ["confirmed", "outbox", "recovery", "wire"];
/** The declarations of JavaScript, the DOM and Yjs. */
const FOREIGN_TYPES = /node_modules\/(typescript|yjs|y-protocols|lib0)\//;

const config = ts.parseJsonConfigFileContent(
  JSON.parse(readFileSync("tsconfig.json", "utf8")),
  ts.sys,
  resolve(),
  {},
  resolve("tsconfig.json"),
);
const program = ts.createProgram(config.fileNames, config.options);
const checker = program.getTypeChecker();
const sources = program.getSourceFiles().filter((file) => !file.isDeclarationFile);

/** @param {ts.Node} root */
function nodesIn(root) {
  const nodes = [root];
  for (const node of nodes) node.forEachChild((child) => void nodes.push(child));
  return nodes;
}

/** The classes whose members can meet those of a subclass: the exported ones, and all base classes. */
function openClasses() {
  const exported = sources
    .filter((file) => resolve(dirname(file.fileName)) === resolve("src"))
    .flatMap((file) => checker.getSymbolAtLocation(file) ?? [])
    .flatMap((entryPoint) => checker.getExportsOfModule(entryPoint))
    .map((symbol) => checker.getDeclaredTypeOfSymbol(symbol));
  const bases = sources
    .flatMap(nodesIn)
    .filter(ts.isExpressionWithTypeArguments)
    .map((base) => checker.getTypeAtLocation(base));
  return new Set([...exported, ...bases].flatMap((type) => type.getSymbol()?.declarations ?? []));
}

const open = openClasses();

/**
 * Whether this declares a member of one of the client's classes that is not open.
 * @param {ts.Declaration} declaration
 */
function isInternal(declaration) {
  const owner = ts.isParameter(declaration) ? declaration.parent.parent : declaration.parent;
  return (
    !declaration.getSourceFile().isDeclarationFile && ts.isClassLike(owner) && !open.has(owner)
  );
}

/** @param {ts.Declaration} declaration */
const isPrivate = (declaration) =>
  ts.getCombinedModifierFlags(declaration) & ts.ModifierFlags.Private;

/**
 * The declarations of the property that `name` stands for: none if they are unknown, and null if it is no property.
 * @param {ts.Identifier} name
 * @returns {ts.Declaration[] | null}
 */
function propertyAt(name) {
  const { parent } = name;
  if (ts.isPropertyAccessExpression(parent) && parent.name === name)
    return checker.getSymbolAtLocation(name)?.declarations ?? [];
  if (
    ts.isBindingElement(parent) &&
    ts.isObjectBindingPattern(parent.parent) &&
    (parent.propertyName ?? parent.name) === name
  )
    return checker.getTypeAtLocation(parent.parent).getProperty(name.text)?.declarations ?? [];
  const isMember =
    ts.isClassElement(parent) ||
    ts.isTypeElement(parent) ||
    ts.isObjectLiteralElement(parent) ||
    ts.isEnumMember(parent) ||
    ts.isParameterPropertyDeclaration(parent, parent.parent);
  return isMember && parent.name === name ? [parent] : null;
}

/** The strings of the client, and the properties that are not internal. */
const reserved = new Set(READ_BY_TESTS);
/** @type {Map<ts.SourceFile, string[]>} The names that a module uses only for private members. */
const candidates = new Map();
for (const file of program.getSourceFiles()) {
  if (file.isDeclarationFile && !FOREIGN_TYPES.test(file.fileName)) continue;
  const [own, shared] = [new Set(), new Set()];
  for (const node of nodesIn(file)) {
    if (ts.isStringLiteralLike(node) && !file.isDeclarationFile) reserved.add(node.text);
    if (!ts.isIdentifier(node)) continue;
    const declarations = propertyAt(node);
    if (!declarations) continue;
    if (declarations.length === 0 || !declarations.every(isInternal)) reserved.add(node.text);
    else (declarations.every(isPrivate) ? own : shared).add(node.text);
  }
  candidates.set(
    file,
    [...own].filter((name) => !shared.has(name)),
  );
}

/**
 * The short names that `file` neither uses nor inherits. Frequent letters come first, and compress best.
 * @param {ts.SourceFile} file
 */
function* freeNames(file) {
  const nodes = nodesIn(file);
  const members = nodes
    .filter(ts.isClassLike)
    .flatMap((type) => checker.getTypeAtLocation(type).getProperties());
  const taken = new Set([
    ...members.map(({ name }) => name),
    ...nodes
      .filter(ts.isIdentifier)
      .filter(propertyAt)
      .map(({ text }) => text),
  ]);
  for (let round = 0; ; ++round)
    yield* [..."etnrsioacldhupfmgybwvk"]
      .map((letter) => letter + (round || ""))
      .filter((name) => !taken.has(name));
}

// Only its own module can use a private member, so every module gets the same few letters.
for (const [file, all] of candidates) {
  const names = all.filter((name) => !reserved.has(name));
  if (names.length === 0) continue;
  const free = freeNames(file);
  const [outfile] = ts.getOutputFileNames(config, file.fileName, false);
  await build({
    entryPoints: [outfile],
    outfile,
    allowOverwrite: true,
    tsconfigRaw: {},
    sourcemap: true,
    sourcesContent: false,
    mangleProps: new RegExp(`^(${names.join("|")})$`),
    mangleCache: Object.fromEntries(names.map((name) => [name, String(free.next().value)])),
  });
}
