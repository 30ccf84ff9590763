// Chooses the build that `require` gets in a Node that can require ES modules.
//
// Yjs has an ES module and a CommonJS build, and each rejects the other's types. A program that has
// required Yjs before loading the client gets the client's CommonJS build. Any other program gets the
// ES modules, also from a later require("yjs"), so that it can mix `require` and `import`.
/* eslint-disable @typescript-eslint/no-require-imports -- it chooses what to load at run time */
import Module = require("node:module");

const path = require.resolve("yjs");
const required: Module & { isAlias?: boolean } = (require.cache[path] ??= aliasOfEsModule());
/** The `Y.Doc` of a client that is already loaded. syncer.ts sets it. */
const docInUse: unknown = Reflect.get(globalThis, Symbol.for("syncline.Doc"));

export const usesEsModules =
  required.isAlias === true || (docInUse !== undefined && docInUse !== required.exports.Doc);

function aliasOfEsModule(): Module {
  // The exports are copied, because programs can replace those of a CommonJS module.
  return Object.assign(new Module(path), {
    filename: path,
    loaded: true,
    isAlias: true,
    exports: { ...require("./yjs.js") },
  });
}
