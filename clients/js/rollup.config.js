// @ts-check
// Builds dist/cjs, which `require` loads, from the compiled ES modules.
import { readFileSync } from "node:fs";
import { basename, isAbsolute } from "node:path";
import { defineConfig } from "rollup";

/** @type {{ exports: Record<string, { default: string }> }} */
const manifest = JSON.parse(readFileSync("package.json", "utf8"));
const input = Object.values(manifest.exports).map((entry) => entry.default);

/**
 * Adds two files for each entry point: Node's choice between the builds, and the types. Those refer
 * to the ES module's, because TypeScript takes two declarations of a class for different types.
 * @type {import("rollup").Plugin}
 */
const entryPoints = {
  name: "entry-points",
  generateBundle() {
    for (const name of input.map((path) => basename(path, ".js"))) {
      // With a conditional expression, a later import() in Deno does not get these exports.
      const choice =
        `if (require("../commonjs/format.cjs").usesEsModules) module.exports = require("../${name}.js");\n` +
        `else module.exports = require("./${name}.cjs");\n`;
      const types = `// @ts-ignore: "module": "node16" reports each import of an ES module\nexport * from "../${name}.js";\n`;
      this.emitFile({ type: "asset", fileName: `${name}.node.cjs`, source: choice });
      this.emitFile({ type: "asset", fileName: `${name}.d.cts`, source: types });
    }
  },
};

export default defineConfig({
  input,
  external: (id) => !id.startsWith(".") && !isAbsolute(id),
  treeshake: false,
  plugins: [entryPoints],
  // The entry points share chunks, so each class and each module's state exists once.
  output: {
    dir: "dist/cjs",
    format: "cjs",
    interop: "esModule",
    esModule: true,
    entryFileNames: "[name].cjs",
    chunkFileNames: "shared/[name].cjs",
  },
});
