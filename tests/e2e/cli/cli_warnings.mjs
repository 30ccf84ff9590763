// Doubtful rules, and ignored schema keywords, reach the user and the hub's log.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { as, run, startHub, temporaryDirectory, unique } from "../support/support.mjs";

const directory = temporaryDirectory();
function file(name, text) {
  const path = join(directory, name);
  writeFileSync(path, text);
  return path;
}

const allow = '{"effect":"allow","actions":["read","subscribe","write","administer"],"who":"*"}';
const denying = (fields) => `{"rules":[${allow},{"effect":"deny","actions":"write",${fields}}]}`;
const typos = denying('"who":"group:intern","path":["/prix€/1","/2"]');
const repeated = denying('"who":"*","who":"group:interns"');
const correct = denying('"who":"group:interns","path":"/price"');
const configWith = (group) =>
  file("config.json", `{"groups":{"interns":[]},"access":${denying(`"who":"group:${group}"`)}}`);

const config = configWith("staf");
const hub = await startHub({ more: ["--config", config] });
test.after(() => hub.stop());
const logged = (text) => hub.until(({ stderr }) => stderr.includes(text), text);

function assertAllThree(warnings) {
  assert.equal(warnings.length, 3, warnings.join("\n"));
  for (const cause of [/map key \\?"1/, /map key \\?"2/, /group:intern\\?" is not defined/])
    assert.ok(warnings.some((warning) => cause.test(warning)), `${cause} in ${warnings}`);
}

test("the hub warns of its configuration at start and on SIGHUP", async () => {
  await logged('config.json: rule 2, who: "group:staf" is not defined');
  configWith("stuff");
  hub.child.kill("SIGHUP");
  await logged('"group:stuff" is not defined');
  configWith("interns");
});

test("create, import, access and policy check print each warning once", async () => {
  const rules = file("rules.json", typos);
  const url = unique();
  for (const args of [
    ["create", url, "--access", rules],
    ["import", unique(), file("data.json", "{}"), "--access", rules],
    ["access", url, rules],
    ["policy", "check", rules, "--config", config, "--object", url, "--action", "read", ...as("ida")],
  ]) {
    const { status, stderr } = await run(args, hub.env);
    assert.equal(status, 0, stderr);
    assertAllThree(stderr.split("\n").filter((line) => line.startsWith("syncline: warning: ")));
  }
  await logged(`${url}: rule 2, path: "/prix€/1" matches the map key`);
  assert.match((await run(["access", url, file("repeated.json", repeated)], hub.env)).stderr, /^syncline: .*repeated key "who"/);
  assert.equal((await run(["access", url, file("correct.json", correct)], hub.env)).stderr, "");
});

test("REST keeps its status codes and adds warnings", async () => {
  const objects = `http://127.0.0.1:${hub.port}/api/v1/objects`;
  const url = unique();
  const body = `{"url":"${url}","data":{"a":1,"a":2},"access":${typos}}`;
  const created = await fetch(objects, { method: "POST", body });
  assert.equal(created.status, 201);
  assertAllThree((await created.json()).warnings);

  const object = `${objects}/${encodeURIComponent(url)}`;
  const changed = await fetch(`${object}/access`, { method: "PUT", body: denying('"who":"*","path":"/a/1"') });
  assert.equal(changed.status, 204);
  assert.match(changed.headers.get("Warning"), /^299 - "rule 2, path: \\"\/a\/1\\" matches the map key/);
  await logged(`${url}: rule 2, path: "/a/1"`);
  assert.equal((await (await fetch(object)).json()).warnings.length, 1);

  const doubtful = await fetch(`${object}/access`, { method: "PUT", body: typos });
  assertAllThree(doubtful.headers.get("Warning").split("299 - ").slice(1));
  const refused = await fetch(`${object}/access`, { method: "PUT", body: repeated });
  assert.equal((await refused.json()).error.reason, "ineffective_rule");

  const fixed = await fetch(`${object}/access`, { method: "PUT", body: correct });
  assert.equal(fixed.headers.get("Warning"), null);
  assert.equal((await (await fetch(object)).json()).warnings, undefined);
});

test("an unknown schema keyword is accepted with a warning", async () => {
  const schema = '{"requird":["title"],"properties":{"id":{"maximum":9223372036854775807}}}';
  const { status, stderr } = await run(["create", unique(), "--schema", file("schema.json", schema)], hub.env);
  assert.equal(status, 0);
  assert.match(stderr, /warning: .*schema\.json: \/requird is an unknown keyword/);
  const body = `{"url":"${unique()}","access":"open","schema":${schema}}`;
  const created = await fetch(`http://127.0.0.1:${hub.port}/api/v1/objects`, { method: "POST", body });
  assert.match((await created.json()).warnings[0], /\/requird is an unknown keyword/);
});
