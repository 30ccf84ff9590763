// @ts-check
// Compiles a TypeScript program for Node. `make check` checks the types.
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { buildSync } from "esbuild";

/**
 * Returns the path of the compiled program, which exists until this process ends.
 * @param {string} source
 */
export function compile(source) {
  // Below bench/, Node finds the benchmarks' packages. Concurrent runs get separate folders.
  mkdirSync("bench/dist", { recursive: true });
  const folder = mkdtempSync("bench/dist/");
  process.on("exit", () => rmSync(folder, { recursive: true }));
  const outfile = `${folder}/program.js`;
  buildSync({
    entryPoints: [source],
    outfile,
    bundle: true,
    packages: "external",
    platform: "node",
    format: "esm",
  });
  return outfile;
}
