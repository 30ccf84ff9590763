// @ts-check
// Shortens the member names of internal classes in the compiled ES modules, which a program's minifier cannot do.
// docs/internals/decisions/0119-npm-package.md has the conditions under which a name is safe to change.
import { readFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { build } from "esbuild";
import ts from "typescript";

/** Members of internal classes that tests use. */
const READ_BY_TESTS = [
  "busy",
  "confirmed",
  "forbidding",
  "frozen",
  "isAt",
  "isValid",
  "judges",
  "lineage",
  "member",
  "outbox",
  "proceed",
  "read",
  "recovery",
  "replaced",
  "rewind",
  "runsIn",
  "takeBack",
  "watchers",
  "wire",
];
/** The declarations of JavaScript, the DOM and Yjs. */
const FOREIGN_TYPES = /node_modules\/(typescript|yjs|y-protocols|lib0)\//;
/** Frequent letters come first, and compress best. */
const LETTERS = [..."etnrsioacldhupfmgybwvk"];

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

/** @param {ts.Type[]} types */
const declarationsOf = (types) =>
  new Set(types.flatMap((type) => type.getSymbol()?.declarations ?? []));

/** The exported classes and their ancestors. A program's subclass must not meet a short name. */
function publicClasses() {
  const types = sources
    .filter((file) => resolve(dirname(file.fileName)) === resolve("src"))
    .flatMap((file) => checker.getSymbolAtLocation(file) ?? [])
    .flatMap((entryPoint) => checker.getExportsOfModule(entryPoint))
    .map((symbol) => checker.getDeclaredTypeOfSymbol(symbol));
  for (const type of types) types.push(...(type.getBaseTypes() ?? []));
  return declarationsOf(types);
}

const exported = publicClasses();
const bases = declarationsOf(
  sources
    .flatMap(nodesIn)
    .filter(ts.isExpressionWithTypeArguments)
    .map((base) => checker.getTypeAtLocation(base)),
);

/** @param {ts.Declaration} member */
const ownerOf = (member) => (ts.isParameter(member) ? member.parent.parent : member.parent);

/**
 * Whether this declares a member of one of the client's classes that is not exported.
 * @param {ts.Declaration} declaration
 */
function isInternal(declaration) {
  const owner = ownerOf(declaration);
  return (
    !declaration.getSourceFile().isDeclarationFile && ts.isClassLike(owner) && !exported.has(owner)
  );
}

/**
 * Whether no other module can use this member, or add one beside it.
 * @param {ts.Declaration} member
 */
const isLocal = (member) =>
  ts.getCombinedModifierFlags(member) & ts.ModifierFlags.Private && !bases.has(ownerOf(member));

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

/**
 * The strings by which `node` may name a property: `a[key]`, `key in a`, `Reflect.get(a, key)` and the like.
 * @param {ts.Node} node
 */
function quotedKeysAt(node) {
  /** @type {ts.Expression[]} */
  const keys = [];
  if (ts.isElementAccessExpression(node)) keys.push(node.argumentExpression);
  if (ts.isComputedPropertyName(node)) keys.push(node.expression);
  if (ts.isBinaryExpression(node) && node.operatorToken.kind === ts.SyntaxKind.InKeyword)
    keys.push(node.left);
  if (ts.isCallExpression(node) && /^(Object|Reflect)\.\w+$/.test(node.expression.getText()))
    keys.push(...node.arguments.slice(1, 2));
  if (
    ts.isStringLiteral(node) &&
    ts.isObjectLiteralElement(node.parent) &&
    node.parent.name === node
  )
    return [node.text];
  return keys
    .map((key) => checker.getTypeAtLocation(key))
    .map((type) => checker.getBaseConstraintOfType(type) ?? type)
    .flatMap((type) => (type.isUnion() ? type.types : type))
    .flatMap((type) => (type.isStringLiteral() ? type.value : []));
}

/**
 * The keys that `node` copies, if it calls `Object.assign`. That can set a private member of another module.
 * @param {ts.Node} node
 */
function assignedKeysAt(node) {
  if (!ts.isCallExpression(node) || node.expression.getText() !== "Object.assign") return [];
  return node.arguments
    .slice(1)
    .flatMap((source) => checker.getTypeAtLocation(source).getProperties())
    .map(({ name }) => name);
}

/** The names that may mean any property, because the compiler does not check their use. */
const reserved = new Set(READ_BY_TESTS);
/** The names of the properties that are not members of internal classes. */
const external = new Set();
/** @type {Map<ts.SourceFile, { local: string[], shared: string[] }>} The names that a module uses only for local members, and its other ones. */
const modules = new Map();
for (const file of program.getSourceFiles()) {
  if (file.isDeclarationFile && !FOREIGN_TYPES.test(file.fileName)) continue;
  const [local, shared] = [new Set(), new Set()];
  for (const node of nodesIn(file)) {
    for (const key of [...quotedKeysAt(node), ...assignedKeysAt(node)]) reserved.add(key);
    if (!ts.isIdentifier(node)) continue;
    const declarations = propertyAt(node);
    if (!declarations) continue;
    if (declarations.length === 0) reserved.add(node.text);
    if (!declarations.every(isInternal)) external.add(node.text);
    (declarations.every((each) => isInternal(each) && isLocal(each)) ? local : shared).add(
      node.text,
    );
  }
  if (!file.isDeclarationFile)
    modules.set(file, {
      local: [...local].filter((name) => !shared.has(name)),
      shared: [...shared],
    });
}

/**
 * Gives each of `names` the next of the `short` ones that is not `taken`.
 * @param {Iterable<string>} names
 * @param {string[]} short
 * @param {Set<string>} taken
 */
function shorten(names, short, taken) {
  const free = short.filter((name) => !taken.has(name) && !reserved.has(name));
  const long = [...names].filter((name) => !reserved.has(name));
  if (long.length > free.length) throw new Error(`too few short names for ${long.length} members`);
  return new Map(long.map((name, index) => [name, free[index]]));
}

// A shared name is the same in all modules. It has two letters, so it never meets a local one.
const sharedNames = new Set([...modules.values()].flatMap(({ shared }) => shared));
const everywhere = shorten(
  [...sharedNames].filter((name) => !external.has(name)),
  LETTERS.flatMap((first) => [...LETTERS, ..."ETNRSIOACLDH"].map((second) => first + second)),
  new Set([...external, ...[...modules.values()].flatMap(({ local }) => local)]),
);

// Only its own module can use a local member, so every module gets the same few letters.
const letters = ["", 1, 2, 3].flatMap((round) => LETTERS.map((letter) => letter + round));
for (const [file, { local, shared }] of modules) {
  const members = nodesIn(file)
    .filter(ts.isClassLike)
    .flatMap((type) => checker.getTypeAtLocation(type).getProperties())
    .map(({ name }) => name);
  const names = new Map([
    ...[...everywhere].filter(([name]) => shared.includes(name)),
    ...shorten(local, letters, new Set([...members, ...shared])),
  ]);
  if (names.size === 0) continue;
  const [outfile] = ts.getOutputFileNames(config, file.fileName, false);
  await build({
    entryPoints: [outfile],
    outfile,
    allowOverwrite: true,
    tsconfigRaw: {},
    sourcemap: true,
    sourcesContent: false,
    mangleProps: new RegExp(`^(${[...names.keys()].join("|")})$`),
    mangleCache: Object.fromEntries(names),
  });
}
