// Prints the size of the smallest browser program, by folder, and keeps it from growing unnoticed.
import assert from "node:assert/strict";
import test from "node:test";
import { brotliCompressSync, gzipSync } from "node:zlib";
import { build } from "esbuild";
import { repository } from "./support.mjs";

/** The budget. docs/reference/performance.md has the rounded size. */
const GZIPPED_BYTES_MAX = 180_000;

const PROGRAM = `
  import { Syncer } from "@syncline/client";
  const board = await new Syncer({ url: "ws://127.0.0.1:4455" }).open("board");
  board.value.title = "Plan";`;

const kB = (bytes) => `${(bytes / 1000).toFixed(1)} kB`;
const gzipped = (code) => gzipSync(code, { level: 9 }).length;

/** One file with all that the program can load, and the bytes of each module in it. */
async function bundle(contents, options = {}) {
  const stdin = { contents, resolveDir: repository };
  const { outputFiles, metafile } = await build({ stdin, bundle: true, minify: true, format: "esm", write: false, metafile: true, ...options });
  const sizes = Object.entries(Object.values(metafile.outputs)[0].inputs).map(([path, { bytesInOutput }]) => [path, bytesInOutput]);
  return { code: outputFiles[0].text, modules: new Map(sizes.filter(([, bytes]) => bytes > 0)) };
}

test("the smallest program stays within its size", async (t) => {
  const { code, modules } = await bundle(PROGRAM);
  const folders = new Map();
  for (const [path, bytes] of modules) {
    const folder = /(?:node_modules|dist)\/([^/]+)\//.exec(path)?.[1] ?? "other modules";
    folders.set(folder, (folders.get(folder) ?? 0) + bytes);
  }
  for (const [folder, bytes] of [...folders].sort((a, b) => b[1] - a[1])) t.diagnostic(`${folder}: ${kB(bytes)} minified`);
  t.diagnostic(`in all: ${kB(code.length)} minified, ${kB(gzipped(code))} gzipped, ${kB(brotliCompressSync(code).length)} with Brotli`);
  assert.ok(gzipped(code) <= GZIPPED_BYTES_MAX, `${kB(gzipped(code))} gzipped exceeds ${kB(GZIPPED_BYTES_MAX)}`);
});

for (const [name, inner] of [["UndoHistory", "UndoManager"], ["editorDocument", "StaleSteps"], ["Tree", "PositionRuns"], ["indexedDbStorage", "indexedDB"]]) {
  test(`only a program that imports ${name} contains ${inner}`, async () => {
    const contains = async (program) => new RegExp(`\\b${inner}\\b`).test((await bundle(program, { minify: false, minifyWhitespace: true })).code);
    assert.equal(await contains(PROGRAM), false);
    assert.equal(await contains(`${PROGRAM} export { ${name} } from "@syncline/client";`), true);
  });
}
