// Runs the public-API tests that each release had against today's product. The tests that fail must be
// exactly those of differences.json. It needs the git history, and a tree that `make test` has built.
//
//     node tests/release/own_tests.mjs build/release/syncline [PATTERN]
//
// PATTERN selects suites by a name such as "e2d1f60 tests/e2e/rest.mjs".
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import process from "node:process";
import test from "node:test";
import { fileURLToPath } from "node:url";

const root = fileURLToPath(new URL("../..", import.meta.url));
const command = resolve(process.argv[2]);
const tree = dirname(command);
const selected = new RegExp(process.argv[3] ?? "");
/** By release and suite: the reason for each test that fails. */
const differences = JSON.parse(readFileSync(new URL("differences.json", import.meta.url)));
/** The release whose command had other messages throughout. */
const REWORDED = "2d07478";
const escaped = (text) => text.replace(/[^\w ]/g, "\\$&");
/** Such a test is not run. */
const isEndless = (reason) => reason.startsWith("It never ends");
/** Such a test may also pass. */
const isRacy = (reason) => reason.startsWith("It has a race");

/** The end-to-end scripts of the command, REST and the JavaScript client that need no browser or build. */
const END_TO_END = /^(cli_(?!bench|demo)\w+|js_(?!support|todo|kanban|frameworks|reloads|browsers|nextjs)\w+|rest|history|offline|partial|tokens|editor_formats)\.mjs$/;
/** A test file that names a module of the client, other than its entry points. */
const INTERNAL_MODULE = /"\.\.\/dist\/(?!index\.js|react\.js)/;

/** The internal modules that older tests import, and their paths today. */
const MOVED_MODULES = {
  "codec.js": "protocol/codec.js",
  "updates.js": "document/updates.js",
  "bindings/history.js": "undo/history.js",
  "resume/version.js": "document/version.js",
  "storage/records.js": "base/records.js",
};

function rewriteMovedImports(folder) {
  for (const name of readdirSync(folder, { recursive: true }).filter((name) => name.endsWith(".mjs"))) {
    const source = readFileSync(join(folder, name), "utf8");
    writeFileSync(join(folder, name), source.replace(/(?<=\/dist\/)[\w/]+\.js/g, (path) => MOVED_MODULES[path] ?? path));
  }
}

/** Returns a folder with the release's tests, in which the product is today's. */
function unpack(commit) {
  const folder = join(tree, "own_tests", commit);
  if (existsSync(join(folder, "clients/js/dist"))) return folder;
  mkdirSync(folder, { recursive: true });
  const archive = execFileSync("git", ["archive", commit], { cwd: root, maxBuffer: Infinity });
  execFileSync("tar", ["-x", "-C", folder], { input: archive });
  rewriteMovedImports(folder);
  for (const path of ["clients/js/node_modules", "clients/js/dist"]) symlinkSync(join(root, path), join(folder, path));
  return folder;
}

/** Runs a suite, and returns the names that `failure` finds in its output. */
function failuresOf([program, ...args], cwd, failure) {
  const env = { ...process.env, SYNCLINE_COMMAND: command, PYTHONPATH: join(tree, "python/site"), SYNCLINE_SEEDS: "10" };
  delete env.NODE_TEST_CONTEXT;
  const { status, stdout, stderr } = spawnSync(program, args, { cwd, env, encoding: "utf8", maxBuffer: Infinity, timeout: 400_000 });
  const names = [...new Set([...stdout.matchAll(failure)].map((match) => match[1]))];
  assert.equal(status === 0, names.length === 0, `the suite did not run to its end:\n${stderr}${stdout.slice(-4000)}`);
  return { names, output: stdout };
}

/** Yields the name of each suite, and the function that runs it. */
function* suitesOf(commit, folder) {
  const filesIn = (path) => (existsSync(join(folder, path)) ? readdirSync(join(folder, path)) : []);
  const script = (path) => {
    const endless = Object.keys(differences[commit][path] ?? {}).filter((name) => isEndless(differences[commit][path][name]));
    // Node also runs a test if the pattern matches the name of its parent.
    const selection = endless.length > 0 ? [`--test-name-pattern=^(?!<root>|${endless.map(escaped).join("|")})`] : [];
    const preload = commit === REWORDED && path.startsWith("tests/e2e") ? ["--import", join(root, "tests/release/any_wording.mjs")] : [];
    return [path, () => failuresOf([process.execPath, "--test-reporter=tap", ...preload, ...selection, path, command], folder, /^not ok \d+ - (.*)$/gm)];
  };
  for (const name of filesIn("tests/e2e")) if (END_TO_END.test(name)) yield script(`tests/e2e/${name}`);
  for (const path of filesIn("clients/js/test").map((name) => `clients/js/test/${name}`)) {
    if (path.endsWith(".test.mjs") && !INTERNAL_MODULE.test(readFileSync(join(folder, path), "utf8"))) yield script(path);
  }
  if (filesIn("clients/python/tests").length > 0) {
    const pytest = [join(root, "build/python/bin/pytest"), "-q", "-p", "no:cacheprovider", "--ignore-glob=*_installed.py"];
    yield ["clients/python/tests", () => failuresOf(pytest, join(folder, "clients/python/tests"), /^(?:FAILED|ERROR) (\S+)/gm)];
  }
  const program = `own_tests_${commit}`;
  const buildAndRun = () => {
    execFileSync("cmake", ["--preset", "test"], { cwd: root });
    execFileSync("cmake", ["--build", tree, "--target", program], { stdio: ["ignore", process.stderr, process.stderr] });
    return failuresOf([join(tree, "tests/release", program)], folder, /^\[ {2}FAILED {2}\] (\S+\.[^\s,]+)/gm);
  };
  yield ["tests/unit", buildAndRun];
}

for (const [commit, expected] of Object.entries(differences)) {
  for (const [suite, run] of suitesOf(commit, unpack(commit))) {
    if (!selected.test(`${commit} ${suite}`)) continue;
    await test(`${commit} ${suite}`, () => {
      const { names, output } = run();
      const listed = Object.keys(expected[suite] ?? {}).filter((name) => !isEndless(expected[suite][name]));
      const [broken, stale] = [names.filter((name) => !listed.includes(name)), listed.filter((name) => !names.includes(name) && !isRacy(expected[suite][name]))];
      assert.ok(broken.length === 0, `these fail, and are not in differences.json:\n${broken.join("\n")}\n\n${output}`);
      assert.ok(stale.length === 0, `these pass, so remove them from differences.json:\n${stale.join("\n")}`);
    });
  }
}
