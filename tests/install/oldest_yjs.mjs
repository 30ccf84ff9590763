// Downloads the oldest Yjs that the npm package allows, and runs the client's tests with it.
//
//     node tests/install/oldest_yjs.mjs build/release/syncline [VERSION]
import assert from "node:assert/strict";
import { mkdirSync, readdirSync, readFileSync, realpathSync, symlinkSync } from "node:fs";
import { join, resolve } from "node:path";
import process from "node:process";
import test from "node:test";
import { command, temporaryDirectory } from "../e2e/support/support.mjs";
import { output, repository } from "./support.mjs";

const { peerDependencies } = JSON.parse(readFileSync(join(repository, "clients/js/package.json")));
const version = process.argv[3] ?? /^\^([\d.]+)$/.exec(peerDependencies.yjs)[1];
const END_TO_END = ["client", "compaction", "editor_document", "editor_rebuilds", "edits", "intent", "moves", "offline", "resume", "rewind", "tabs", "tentative", "typing", "views"];

const cwd = realpathSync(temporaryDirectory());
output("tar", ["-xzf", output("npm", ["pack", "--silent", `yjs@${version}`], { cwd }).trim()], { cwd });
mkdirSync(join(cwd, "node_modules"));
symlinkSync(join(repository, "node_modules/lib0"), join(cwd, "node_modules/lib0"));
const env = { SYNCLINE_YJS: join(cwd, "package"), NODE_TEST_CONTEXT: undefined };
const loader = ["--no-warnings", "--loader", join(repository, "tests/install/yjs_loader.mjs")];
const node = (...words) => output(process.execPath, [...loader, ...words], { cwd: repository, env, timeout: 900_000 });

test(`the tests get Yjs ${version}`, () => {
  const source = `import * as old from "${env.SYNCLINE_YJS}/dist/yjs.mjs"; import * as Y from "yjs"; console.log(Y === old)`;
  assert.equal(node("--input-type=module", "--eval", source), "true\n");
});

const scripts = [
  ...readdirSync(join(repository, "clients/js/test")).filter((name) => name.endsWith(".test.mjs")).map((name) => `clients/js/test/${name}`),
  ...END_TO_END.map((name) => `tests/e2e/js/js_${name}.mjs`),
];
for (const script of scripts) test(`${script} passes`, () => void node(script, resolve(command)));
