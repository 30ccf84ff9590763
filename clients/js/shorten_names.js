// @ts-check
// Shortens the names of internal members, and the keys of the interfaces with the tag `@shortKeys`, in the
// compiled ES modules. A program's minifier cannot do that.
// docs/internals/decisions/0119-npm-package.md has the conditions under which a name is safe to change.
import { readFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { build } from "esbuild";
import ts from "typescript";
import { compress, toArrows } from "./compress.js";

/** Members of internal classes that tests use. */
const READ_BY_TESTS = [
  "busy",
  "confirmed",
  "forbidding",
  "finds",
  "frozen",
  "holds",
  "isAt",
  "isValid",
  "json",
  "judges",
  "lineage",
  "member",
  "outbox",
  "proceed",
  "read",
  "recovery",
  "refresh",
  "reload",
  "replaced",
  "replica",
  "requests",
  "rewind",
  "runsIn",
  "subscriptions",
  "takeBack",
  "tree",
  "use",
  "watchers",
];
/** The declarations of JavaScript and Yjs. Those of the DOM count only where the client uses them. */
const FOREIGN_TYPES = /node_modules\/(typescript\/lib\/lib\.es|yjs\/|y-protocols\/|lib0\/)/;
/** Frequent letters come first, and compress best. */
const LETTERS = [..."etnrsioacldhupfmgybwvkxjqzETNRSIOACLDHUPFMGYBWVKXJQZ"];

const config = ts.parseJsonConfigFileContent(
  JSON.parse(readFileSync("tsconfig.json", "utf8")),
  ts.sys,
  resolve(),
  {},
  resolve("tsconfig.json"),
);
const program = ts.createProgram(config.fileNames, { ...config.options, declaration: false });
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

const publicSymbols = sources
  .filter((file) => resolve(dirname(file.fileName)) === resolve("src"))
  .flatMap((file) => checker.getSymbolAtLocation(file) ?? [])
  .flatMap((entryPoint) => checker.getExportsOfModule(entryPoint));

/** The exported classes and their ancestors. */
function publicClasses() {
  const types = publicSymbols.map((symbol) => checker.getDeclaredTypeOfSymbol(symbol));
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
function isOfInternalClass(declaration) {
  const owner = ownerOf(declaration);
  return (
    !declaration.getSourceFile().isDeclarationFile && ts.isClassLike(owner) && !exported.has(owner)
  );
}

/** @param {ts.Declaration} member */
const isPrivate = (member) => (ts.getCombinedModifierFlags(member) & ts.ModifierFlags.Private) > 0;

/**
 * @param {ts.Node} node
 * @param {string} tag
 */
const hasTag = (node, tag) => ts.getJSDocTags(node).some(({ tagName }) => tagName.text === tag);

/**
 * Whether this declares a class's member that is not for programs.
 * @param {ts.Declaration} member
 */
const isHidden = (member) =>
  !member.getSourceFile().isDeclarationFile &&
  ts.isClassLike(ownerOf(member)) &&
  (isPrivate(member) || hasTag(member, "internal"));

/**
 * The types of the arguments that `call` may store, send or list the keys of.
 * @param {ts.CallExpression} call
 */
function serializedBy(call) {
  const takesAll = /^(encodeRecord|Object\.(keys|entries))$/.test(call.expression.getText());
  const untyped = ts.TypeFlags.Any | ts.TypeFlags.Unknown | ts.TypeFlags.Never;
  return call.arguments
    .filter((each) => takesAll || (checker.getContextualType(each)?.flags ?? untyped) & untyped)
    .map((each) => checker.getTypeAtLocation(ts.isAsExpression(each) ? each.expression : each));
}

/**
 * @param {ts.Type} type
 * @returns {type is ts.TypeReference}
 */
const isReference = (type) =>
  (type.flags & ts.TypeFlags.Object) > 0 &&
  /** @type {ts.ObjectType} */ (type.objectFlags & ts.ObjectFlags.Reference) > 0;

/** The declarations that can be reached from the package's exports, or from a serialized value. */
function exposedDeclarations() {
  const types = new Set([
    ...publicSymbols.map((symbol) => checker.getDeclaredTypeOfSymbol(symbol)),
    ...publicSymbols.map((symbol) => checker.getTypeOfSymbol(symbol)),
    ...sources.flatMap(nodesIn).filter(ts.isCallExpression).flatMap(serializedBy),
  ]);
  const exposed = new Set();
  /** @param {ts.Declaration | undefined} node */
  const expose = (node) =>
    node &&
    !exposed.has(node) &&
    !node.getSourceFile().isDeclarationFile &&
    !(isOfInternalClass(node) || isPrivate(node) || hasTag(node, "internal")) &&
    exposed.add(node);
  for (const type of types) {
    const signatures = [...type.getCallSignatures(), ...type.getConstructSignatures()].filter(
      ({ declaration }) => expose(declaration),
    );
    const members = type
      .getProperties()
      .filter(({ declarations = [] }) => declarations.filter(expose).length > 0);
    const parts = [
      ...(type.isUnionOrIntersection() ? type.types : []),
      ...(type.aliasTypeArguments ?? []),
      ...(isReference(type) ? checker.getTypeArguments(type) : []),
      ...checker.getIndexInfosOfType(type).map((index) => index.type),
      ...signatures.map((signature) => signature.getReturnType()),
      ...[...members, ...signatures.flatMap(({ parameters }) => parameters)].map((symbol) =>
        checker.getTypeOfSymbol(symbol),
      ),
    ];
    for (const part of parts) types.add(part);
  }
  return exposed;
}

const exposed = exposedDeclarations();

/**
 * Whether this declares a key of an interface with `@shortKeys`, or sets one in an object literal.
 * @param {ts.Declaration} declaration
 * @returns {boolean}
 */
function isShortKey(declaration) {
  const { parent } = declaration;
  if (exposed.has(declaration)) return false;
  if (!ts.isObjectLiteralExpression(parent)) {
    return ts.findAncestor(parent, (owner) => hasTag(owner, "shortKeys")) !== undefined;
  }
  const expected = checker.getContextualType(parent)?.getNonNullableType();
  const key = expected?.getProperty(ts.getNameOfDeclaration(declaration)?.getText() ?? "");
  return key?.declarations?.some((each) => ts.isTypeElement(each) && isShortKey(each)) ?? false;
}

/**
 * Whether no other module can use this member, or add one beside it.
 * @param {ts.Declaration} member
 */
const isLocal = (member) =>
  isOfInternalClass(member) && isPrivate(member) && !bases.has(ownerOf(member));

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

/**
 * The names by which `node` lets code look for a member on an object that may be of another class.
 * @param {ts.Node} node
 */
function looseKeysAt(node) {
  if (ts.isClassElement(node) || ts.isParameterPropertyDeclaration(node, node.parent))
    return "questionToken" in node && node.questionToken ? [node.name?.getText()] : [];
  const source = ts.isAsExpression(node) ? node : ts.isSpreadAssignment(node) && node.expression;
  if (!source) return [];
  const type = checker.getTypeAtLocation(source);
  return (type.isUnion() ? type.types : [type])
    .flatMap((each) => each.getProperties())
    .map(({ name }) => name);
}

/** The names that may mean any property, because the compiler does not check their use. */
const reserved = new Set(READ_BY_TESTS);
/** The names of the properties that are neither members of internal classes nor short keys. */
const external = new Set();
/** The names that must have a short name of their own, since their objects have no fixed class. */
const loose = new Set();
/** The names of the hidden members of exported classes. A program's subclass must not meet their short names. */
const inherited = new Set();
/** @type {Map<ts.SourceFile, { local: string[], shared: string[] }>} The names that a module uses only for local members, and its other ones. */
const modules = new Map();
for (const file of program.getSourceFiles()) {
  if (file.isDeclarationFile && !FOREIGN_TYPES.test(file.fileName)) continue;
  const [local, shared] = [new Set(), new Set()];
  for (const node of nodesIn(file)) {
    for (const key of [...quotedKeysAt(node), ...assignedKeysAt(node)]) reserved.add(key);
    if (!file.isDeclarationFile && node !== file)
      for (const key of looseKeysAt(node)) loose.add(key);
    if (!ts.isIdentifier(node)) continue;
    const declarations = propertyAt(node);
    if (!declarations) continue;
    if (declarations.length === 0) reserved.add(node.text);
    for (const key of declarations.filter((each) => !isOfInternalClass(each)))
      (isHidden(key) ? inherited : isShortKey(key) ? loose : external).add(node.text);
    (declarations.every(isLocal) ? local : shared).add(node.text);
  }
  if (!file.isDeclarationFile)
    modules.set(file, {
      local: [...local].filter((name) => !shared.has(name)),
      shared: [...shared],
    });
}

/**
 * The members that must get the same short name have the same group. Undefined if `name` stays.
 * @param {string} name
 * @param {ts.SourceFile} file
 */
function groupOf(name, file) {
  if (reserved.has(name)) return undefined;
  if (modules.get(file)?.local.includes(name)) return `${file.fileName}#${name}`;
  return external.has(name) ? undefined : name;
}

/** @param {ts.Symbol} member */
const isParameter = (member) => Number(member.declarations?.some(ts.isParameter) ?? false);

/** @type {Map<string, Set<string>[]>} By group: the names that are taken in each class that has it. */
const groups = new Map();
for (const node of sources.flatMap(nodesIn).filter(ts.isClassLike)) {
  const { symbol } = checker.getTypeAtLocation(node);
  const members = [checker.getDeclaredTypeOfSymbol(symbol), checker.getTypeOfSymbol(symbol)]
    .flatMap((type) => type.getProperties())
    // All constructors then begin with the same assignments, which compresses well.
    .sort((a, b) => isParameter(b) - isParameter(a));
  const taken = new Set();
  for (const { name, declarations } of members) {
    const group = declarations?.[0] && groupOf(name, declarations[0].getSourceFile());
    if (group) groups.set(group, [...(groups.get(group) ?? []), taken]);
    else taken.add(name);
  }
}

// Classes reuse the same few names. A loose name has two letters, so it never meets those.
const reused = ["", 1, 2].flatMap((round) => LETTERS.map((letter) => letter + round));
const unique = LETTERS.flatMap((first) => LETTERS.map((second) => first + second)).filter(
  (name) => !external.has(name) && !reserved.has(name),
);
const marked = reused.map((name) => `${name}$`);
for (const name of loose)
  if (!external.has(name) && !reserved.has(name) && !groups.has(name)) groups.set(name, []);
const shortNames = new Map();
for (const [group, classes] of groups) {
  const short = inherited.has(group)
    ? marked.shift()
    : loose.has(group)
      ? unique.shift()
      : reused.find((name) => !reserved.has(name) && classes.every((taken) => !taken.has(name)));
  if (!short) throw new Error(`no short name is left for the member ${group}`);
  for (const taken of classes) taken.add(short);
  shortNames.set(group, short);
}

program.emit(undefined, undefined, undefined, false, { after: [toArrows] });
for (const [file, { local, shared }] of modules) {
  const names = new Map(
    [...local, ...shared]
      .filter((name) => shortNames.has(groupOf(name, file)))
      .map((name) => [name, shortNames.get(groupOf(name, file))]),
  );
  const [outfile] = ts.getOutputFileNames(config, file.fileName, false);
  if (!outfile.endsWith(".js")) continue;
  if (names.size > 0)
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
  await compress(outfile);
}
