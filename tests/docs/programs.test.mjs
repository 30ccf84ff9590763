// Runs the fragments of each guide as one program for each language (README.md in this folder).
//
//     node tests/docs/programs.test.mjs build/release/syncline
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import test from "node:test";
import { freePorts } from "../e2e/support/free_ports.mjs";
import { install } from "../e2e/support/installed.mjs";
import { command, startHub } from "../e2e/support/support.mjs";
import { fill, hoistImports } from "./programs.mjs";
import { Shell, write } from "./shell.mjs";
import { readSteps } from "./steps.mjs";

const TEMPLATES = resolve("tests/docs/programs");

/** The exit status of tools/nats_server.sh if there is no server. */
const NO_NATS_SERVER = 77;

const PYTHON_PATH = `PYTHONPATH="${resolve(dirname(command), "python/site")}"`;

/** The file name of a program in each language, the script that runs it, and a function that completes its source. */
const RUNNERS = {
  cpp: ["main.cpp", "c++ -std=c++20 -fPIC main.cpp $(pkg-config --cflags --libs syncline Qt6Core) -o main\n./main"],
  js: ["main.mjs", `ln -s "${resolve("tests/docs/network.mjs")}" "${resolve("tests/support/until.mjs")}" .\nnode main.mjs`, hoistImports],
  python: ["main.py", `${PYTHON_PATH} "${resolve("build/python/bin/python")}" main.py`],
  sh: ["main.sh", `CHECKOUT="${resolve(".")}" ${PYTHON_PATH} bash main.sh`, (source) => `. "$CHECKOUT/tests/docs/prelude.sh"\n${source}`],
};

/** Blocks that other tests run, by guide and language. */
const RUN_ELSEWHERE = [
  "access-recipes.json", // tests/crossings/recipes.mjs
  "runbook.yaml", // tests/e2e/hub/litestream.mjs
  "browser-peer.js", // tests/e2e/peers/browser_peer_guide.mjs
  "javascript.jsx", // tests/e2e/js/js_react.mjs
  "javascript.svelte", // tests/e2e/js/js_frameworks.mjs
  "javascript.vue", // tests/e2e/js/js_frameworks.mjs
  "presence.js", // presence.test.mjs
  "react-native.js", // tests/react_native/project.mjs
  "react-native.ts",
  "react-native.tsx",
  "python.python", // clients/python/tests/test_installed.py
];

const read = (file) => readFileSync(file, "utf8");
const guides = new Map(readdirSync("docs/guides").map((file) => [file.replace(/\.md$/, ""), readSteps(read(`docs/guides/${file}`))]));
const templates = readdirSync(TEMPLATES).filter((file) => file.endsWith(".in"));
// A page of the reference takes part if it has a template, such as reference-peers.sh.in.
for (const name of templates.map((file) => file.split(".")[0]).filter((page) => page.startsWith("reference-")))
  guides.set(name, readSteps(read(`docs/${name.replace("-", "/")}.md`)));

/** Returns whether a test other than this one runs the block. */
function runsElsewhere(guide, { action, argument, heading, language, code }) {
  if (action === "fragment") return false;
  if (RUN_ELSEWHERE.includes(`${guide}.${language}`)) return true;
  // migration.test.mjs follows the numbered steps, and tests/e2e/hub/migration_leveldb.mjs runs the script.
  if (guide === "migration") return /^\d\./.test(heading) || code.includes("LeveldbPersistence");
  // syncline_example() builds it.
  if (guide === "objects") return code.includes("int main(");
  const isFollowed = read("tests/docs/CMakeLists.txt").includes(`docs/guides/${guide}.md`);
  // Writing a file tests nothing, unless a block uses it.
  return isFollowed && (action !== "file" || guides.get(guide).some((step) => step.code?.includes(argument)));
}

const fragmentsOf = (guide) => guides.get(guide).filter((step) => step.code && !runsElsewhere(guide, step));
const programOf = (template) => fill(read(join(TEMPLATES, template)), fragmentsOf(template.split(".")[0]));

/** Replaces the examples' hosts, ports, directories and dates by ones that exist in the test. */
function localize(source, ports) {
  return source
    .replace(/(ws|http)s:\/\/sync\.example\.org(:4455)?/g, "$1://127.0.0.1:4455")
    .replace(/(?<=:|PORT = )(4455|4456|3000)\b/g, (port) => ports[port])
    .replaceAll("0.0.0.0", "$host")
    .replace(/ (\/backups|\/var\/lib)\//g, " ./")
    .replace(/--at \d{4}-/g, `--at ${new Date().getFullYear() + 1}-`);
}

test("a test runs every block of the guides", () => {
  const used = templates.flatMap((template) => programOf(template).used);
  const missing = [...guides.keys()].flatMap((guide) =>
    fragmentsOf(guide)
      .filter((block) => !used.includes(block))
      .map(({ language, heading }) => `add @${language}: ${heading}@ to tests/docs/programs/${guide}.${language in RUNNERS ? language : "sh"}.in`),
  );
  assert.deepEqual(missing, []);
});

let prefix;
for (const template of templates) {
  test(`${template} runs`, async (t) => {
    prefix ??= install();
    const language = template.split(".")[1];
    // A shell program starts its own servers.
    const hub = language === "sh" ? undefined : await startHub();
    t.after(() => hub?.stop());
    const [gossipPort, backendPort, freePort] = await freePorts(3);
    const hubPort = hub?.port ?? freePort;
    const shell = new Shell(prefix, { hubPort });
    t.after(() => shell.close());

    const [file, script, complete = String] = RUNNERS[language];
    const source = localize(programOf(template).source, { 4455: hubPort, 4456: gossipPort, 3000: backendPort });
    write(join(shell.cwd, file), complete(source));
    const { status, output } = await shell.run(script);
    if (status === NO_NATS_SERVER && !process.env.SYNCLINE_REQUIRE_CLUSTER_TESTS) return t.skip(output);
    // The cause is the last line before the servers' logs, and the output can be long enough for a CI log to cut it.
    const [own, ...logs] = output.split(/^(?===> )/m);
    assert.equal(status, 0, [own, logs.join("")].map((text) => text.split("\n").slice(-40).join("\n")).join("\n"));
  });
}
