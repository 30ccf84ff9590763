// Runs the fragments of each guide as one program for each language (README.md in this folder).
//
//     node tests/docs/programs.test.mjs build/release/syncline
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import test from "node:test";
import { install } from "../e2e/installed.mjs";
import { command, startHub, temporaryDirectory } from "../e2e/support.mjs";
import { fill, hoistImports } from "./programs.mjs";
import { Shell, write } from "./shell.mjs";
import { readSteps } from "./steps.mjs";

const TEMPLATES = resolve("tests/docs/programs");

/** The file name of a program in each language, and the script that runs it. */
const RUNNERS = {
  cpp: ["main.cpp", "c++ -std=c++20 -fPIC main.cpp $(pkg-config --cflags --libs syncline Qt6Core) -o main\n./main"],
  js: ["main.mjs", "node main.mjs"],
  python: ["main.py", `PYTHONPATH="${resolve(dirname(command), "python/site")}" "${resolve("build/python/bin/python")}" main.py`],
  sh: ["main.sh", "bash -ex main.sh"],
};

/** Blocks that other tests run, by guide and language. */
const RUN_ELSEWHERE = [
  "migration.js", // migration.test.mjs
  "offline.js", // offline.test.mjs
  "python.python", // clients/python/tests/test_installed.py
  "webhooks.js", // tests/e2e/webhooks.mjs
];

const read = (file) => readFileSync(file, "utf8");
const guides = new Map(readdirSync("docs/guides").map((file) => [file.replace(/\.md$/, ""), readSteps(read(`docs/guides/${file}`))]));
const templates = readdirSync(TEMPLATES).filter((file) => file.endsWith(".in"));

/** Returns whether a test other than this one runs the block. syncline_example() builds those with a main(). */
function runsElsewhere(guide, { action, language, code }) {
  if (action === "fragment") return false;
  const isFollowed = read("tests/docs/CMakeLists.txt").includes(`docs/guides/${guide}.md`);
  return isFollowed || RUN_ELSEWHERE.includes(`${guide}.${language}`) || (["engine", "objects"].includes(guide) && code.includes("int main("));
}

const fragmentsOf = (guide) => guides.get(guide).filter((step) => step.code && !runsElsewhere(guide, step));
const programOf = (template) => fill(read(join(TEMPLATES, template)), fragmentsOf(template.split(".")[0]));

/** Replaces the examples' hosts, directories and dates by ones that exist in the test. */
function localize(source, hub) {
  return source
    .replace(/wss:\/\/sync\.example\.org(:4455)?/g, hub.url)
    .replace(/\b4455\b/g, hub.port)
    .replace(/ (\/backups|\/var\/lib)\//g, " ./")
    .replace(/--at \d{4}-/g, `--at ${new Date().getFullYear() + 1}-`);
}

test("a test runs every C++, Python and JavaScript block of the guides", () => {
  const used = templates.flatMap((template) => programOf(template).used);
  const mustRun = ({ action, language }) => action === "fragment" || ["cpp", "js", "python"].includes(language);
  const missing = [...guides.keys()].flatMap((guide) =>
    fragmentsOf(guide)
      .filter((block) => mustRun(block) && !used.includes(block))
      .map(({ language, heading }) => `add @${language}: ${heading}@ to tests/docs/programs/${guide}.${language}.in`),
  );
  assert.deepEqual(missing, []);
});

test("the shell and JSON blocks of the guides parse", () => {
  for (const [guide, steps] of guides) {
    for (const { language, heading, code } of steps) {
      const where = `${guide}.md, "${heading}"`;
      if (language === "json") assert.doesNotThrow(() => JSON.parse(code), where);
      if (language === "sh") assert.equal(spawnSync("bash", ["-n", "-c", code]).status, 0, where);
    }
  }
});

let prefix;
for (const template of templates) {
  test(`${template} runs`, async (t) => {
    prefix ??= install();
    const config = join(temporaryDirectory(), "hub.json");
    write(config, fill("@json: Switch it on@", guides.get("history")).source);
    const hub = await startHub({ more: ["--config", config] });
    t.after(() => hub.stop());
    const shell = new Shell(prefix, { hubPort: hub.port });
    t.after(() => shell.close());

    const language = template.split(".")[1];
    const [file, script] = RUNNERS[language];
    const source = localize(programOf(template).source, hub);
    write(join(shell.cwd, file), language === "js" ? hoistImports(source) : source);
    const { status, output } = await shell.run(`export SYNCLINE_HUB_DATA="${hub.data}"\n${script}`);
    assert.equal(status, 0, output);
  });
}
