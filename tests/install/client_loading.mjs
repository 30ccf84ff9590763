// The ways to load the npm package: require, import, both, a bundler and TypeScript.
import assert from "node:assert/strict";
import { readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import test from "node:test";
import { build } from "esbuild";
import { publint } from "publint";
import { formatMessage } from "publint/utils";
import { startHub, temporaryDirectory } from "../e2e/support/support.mjs";
import { attempt, output, repository } from "./support.mjs";

const pkgDir = join(repository, "clients/js");
const manifest = JSON.parse(readFileSync(join(pkgDir, "package.json"), "utf8"));
const project = temporaryDirectory();
symlinkSync(join(repository, "node_modules"), join(project, "node_modules"));

const canRequireModules = process.features.require_module === true;
const AS_NODE_18 = canRequireModules ? ["--no-experimental-require-module"] : [];
const MIXED = { skip: !canRequireModules && "this Node cannot require ES modules" };

/** Writes a CommonJS program, and returns its path. */
function program(body) {
  const path = join(project, "program.cjs");
  writeFileSync(path, `const assert = require("node:assert/strict"); (async () => { ${body}; console.log("done"); })();`);
  return path;
}

function runs(path, { flags = [], hasTwoYjs = false } = {}) {
  const { stdout, stderr } = attempt(process.execPath, [...flags, path], { timeout: 120_000 });
  assert.equal(stdout, "done\n", stderr);
  assert.equal(stderr.includes("Yjs was already imported"), hasTwoYjs, stderr);
}

test("publint has no warning", async () => {
  const { messages } = await publint({ pkgDir, level: "warning", pack: "npm" });
  assert.deepEqual(messages.map((message) => formatMessage(message, manifest)), []);
});

test("a program shares its own Y.Text, and another entry point observes the view", async (t) => {
  const hub = await startHub();
  t.after(() => hub.stop());
  let count = 0;
  const sharing = (...loads) => program(`
    ${loads.join(";")};
    require("@syncline/client/object-observe");
    const syncer = new client.Syncer({ url: "${hub.url}", identity: "hyperty://example.org/alice", WebSocket: require("ws") });
    const board = await syncer.open("board-${++count}");
    assert.ok(board.doc instanceof Y.Doc);
    // A second copy of the client would reject "deep" for this view.
    const observed = new Promise((resolve) => Object.observe(board.value, resolve, { deep: true }));
    board.value.notes = new Y.Text("Our plan");
    assert.equal((await observed)[0].name, "notes");
    await board.flush();
    assert.equal(await syncer.read(board.url, "/notes"), "Our plan");
    await assert.rejects(syncer.read("missing"), require("@syncline/client").SynclineError);
    await syncer.close()`);
  const [requireYjs, importYjs] = ['const Y = require("yjs")', 'const Y = await import("yjs")'];
  const [requireClient, importClient] = ['const client = require("@syncline/client")', 'const client = await import("@syncline/client")'];

  await t.test("it requires the client, then Yjs", () => runs(sharing(requireClient, requireYjs)));
  await t.test("it requires Yjs, then the client", () => runs(sharing(requireYjs, requireClient)));
  await t.test("Node cannot require ES modules", () => runs(sharing(requireClient, requireYjs), { flags: AS_NODE_18 }));
  await t.test("it requires the client, then imports both", MIXED, () => runs(sharing('require("@syncline/client")', importClient, importYjs)));
  await t.test("it imports Yjs, then requires the client", MIXED, () => runs(sharing(importYjs, requireClient)));
  await t.test("it imports both, and a dependency requires Yjs", MIXED, () => runs(sharing(importClient, importYjs, 'require("yjs")'), { hasTwoYjs: true }));
  await t.test("a bundler gets both require and import", async () => {
    const outfile = join(project, "bundle.cjs");
    await build({ entryPoints: [sharing(requireYjs, importClient)], bundle: true, platform: "node", outfile });
    runs(outfile);
  });
});

test("each entry point has the same exports in CommonJS", async () => {
  // Svelte itself has only ES modules.
  const names = Object.keys(manifest.exports).filter((entry) => canRequireModules || entry !== "./svelte").map((entry) => manifest.name + entry.slice(1));
  const checks = names.map(async (name) => `assert.deepEqual(Object.keys(require("${name}")).sort(), ${JSON.stringify(Object.keys(await import(name)))})`);
  runs(program(`require("yjs"); ${(await Promise.all(checks)).join(";")}`));
});

for (const module of ["commonjs", "node16"]) {
  test(`TypeScript finds one set of types with "module": "${module}"`, () => {
    writeFileSync(join(project, "required.cts"), `
      import { Syncer } from "@syncline/client";
      import { fileStorage } from "@syncline/client/file-storage";
      import { offlineSyncer } from "@syncline/client/testing";
      offlineSyncer({ strictLists: true }) satisfies Syncer;
      export const syncer = new Syncer({ url: "", storage: fileStorage("") });
      // @ts-expect-error
      syncer.open(1);`);
    writeFileSync(join(project, "imported.mts"), `
      import type { Syncer } from "@syncline/client";
      import { syncer } from "./required.cjs";
      syncer satisfies Syncer;`);
    const compilerOptions = { module, target: "es2022", strict: true, skipLibCheck: true, noEmit: true, types: [] };
    writeFileSync(join(project, "tsconfig.json"), JSON.stringify({ compilerOptions, files: ["imported.mts"] }));
    output(join(repository, "node_modules/.bin/tsc"), ["--project", project]);
  });
}
