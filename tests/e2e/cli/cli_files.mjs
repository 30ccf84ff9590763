// Every file input, standard input and REST bodies accept a BOM and UTF-16.
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { as, asking, run, startHub, temporaryDirectory, unique } from "../support/support.mjs";

const directory = temporaryDirectory();
function file(name, content) {
  const path = join(directory, name);
  writeFileSync(path, content);
  return path;
}

const encodings = {
  "UTF-8 with a BOM": (text) => Buffer.from(`\ufeff${text}`),
  "UTF-16LE": (text) => Buffer.from(`\ufeff${text}`, "utf16le"),
  "UTF-16BE without a BOM": (text) => Buffer.from(text, "utf16le").swap16(),
};
// In UTF-16, each of the last two characters contains the byte of a line feed.
const data = { title: "é😀\u010a\u0a05" };

for (const [name, encode] of Object.entries(encodings)) {
  const saved = (value) => encode(`${JSON.stringify(value, null, 2)}\n`.replaceAll("\n", "\r\n"));

  test(`${name}: configuration, keys, token, rules, schema and data`, async (context) => {
    const keys = file("keys.json", saved({ kty: "oct", k: "A".repeat(43) }));
    const config = file("config.json", saved({ groups: { staff: ["hyperty://example.org/ida"] } }));
    const hub = await startHub({ more: ["--auth", keys, "--config", config] });
    context.after(() => hub.stop());
    const token = (await run(["token", "--auth", keys, ...as("ida"), "--grant", "**=writer"])).stdout;
    const { ok, fails, json } = asking({ env: { ...hub.env, SYNCLINE_TOKEN: `\ufeff${token}\r` } });

    const actions = ["read", "subscribe", "write", "administer"];
    const rules = file("rules.json", saved({ rules: [{ effect: "allow", actions, who: ["owner", "group:staff"] }] }));
    const schema = file("schema.json", saved({ properties: { title: { const: data.title } } }));
    const url = unique();
    await ok(["create", url, "--access", rules, "--schema", schema, "--data", "-"], saved(data));
    assert.deepEqual(await json(["get", url]), data);
    await fails(["set", url, "/title", "1"], /\/title must be "é/);

    const imported = unique();
    await ok(["import", imported, file("no-extension", saved(data))]);
    assert.deepEqual(await json(["get", imported]), data);

    const response = await fetch(`http://127.0.0.1:${hub.port}/api/v1/objects/${encodeURIComponent(url)}/data/copy`, {
      method: "PUT",
      headers: { Authorization: `Bearer ${token}` },
      body: saved(data),
    });
    assert.equal(response.status, 204, await response.text());
    assert.deepEqual(await json(["get", url, "/copy"]), data);
  });

  test(`${name}: JSON lines`, async () => {
    const lines = [data.title, "last"].map((id) => JSON.stringify({ id, cmd: "doc.new", doc: id }));
    for (const end of ["", "\r\n"]) {
      const { stdout } = await run(["engine"], {}, encode(lines.join("\r\n") + end));
      const ids = stdout.split("\n").map((line) => JSON.parse(line).id);
      assert.deepEqual(ids, [data.title, "last"]);
    }
  });
}

test("an error names the file, the cause, the line and the column", async () => {
  const config = file("commented.json", '{\n  // staff\n  "groups": {}\n}');
  const hub = await run(["hub", "--listen", "127.0.0.1:0", "--data", temporaryDirectory(), "--config", config]);
  assert.match(hub.stderr, /commented\.json: comments are not allowed .*line 2, column 3/);
  const imported = await run(["import", unique(), file("comma.json", '{"a": [1,]}')]);
  assert.match(imported.stderr, /comma\.json: trailing comma .*line 1, column 9/);
});
