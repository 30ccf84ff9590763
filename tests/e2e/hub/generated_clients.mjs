// Generates a Go and a Python client from docs/reference/openapi.yaml, and runs each against a hub. The programs in
// generated_clients/ take the same steps, and print what they saw. Run `tools/setup.sh generators` first.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { cpSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import process from "node:process";
import test from "node:test";
import { promisify } from "node:util";
import { parse } from "yaml";
import { writeTemporary } from "../support/identity_provider.mjs";
import { startHub, temporaryDirectory } from "../support/support.mjs";

const DOCUMENT = resolve("docs/reference/openapi.yaml");
const GENERATOR = resolve("build/generators/openapi-generator-cli.jar");
const ALICE = "hyperty://example.org/alice";

const operationIds = Object.values(parse(readFileSync(DOCUMENT, "utf8")).paths)
  .flatMap((item) => Object.values(item).flatMap((operation) => operation.operationId ?? []))
  .sort();

const hub = await startHub({ more: ["--config", writeTemporary({ history: ["**"] })] });
test.after(async () => assert.equal((await hub.stop()).status, 0, hub.stderr));

const env = { ...process.env, PATH: `${process.env.PATH}:/usr/local/go/bin` };
const run = (cwd, program, ...args) => promisify(execFile)(program, args, { cwd, env, timeout: 600_000 });

const LANGUAGES = {
  go: { output: "openapi", properties: "withGoMod=false", command: ["go", "run", "."], type: "application/octet-stream" },
  python: { output: ".", properties: "generateSourceCodeOnly=true", command: [resolve("build/python/bin/python"), "main.py"], type: "image/png" },
};

for (const [language, { output, properties, command, type }] of Object.entries(LANGUAGES)) {
  test(`the generated ${language} client has every operation, and uses the hub`, async () => {
    const folder = temporaryDirectory();
    cpSync("tests/e2e/hub/generated_clients", folder, { recursive: true });
    await run(folder, "java", "-jar", GENERATOR, "generate", "-i", DOCUMENT, "-g", language, "-o", join(folder, output), "-p", properties);

    const url = `comm://example.org/${language}`;
    const started = Date.now();
    const { stdout } = await run(folder, ...command, `http://127.0.0.1:${hub.port}`, ALICE, url);
    const { methods, times, ...seen } = JSON.parse(stdout);

    const generated = new Set(methods.map((name) => name.replaceAll("_", "").toLowerCase()));
    assert.ok(operationIds.includes("uploadFile"));
    assert.deepEqual(operationIds.filter((id) => !generated.has(id.toLowerCase())), []);
    const data = { title: "Plan B", steps: ["dig", "pour"], count: 2 ** 32 + 1 };
    assert.deepEqual(seen, {
      created: url,
      duplicate: "exists",
      results: [null, 2 ** 32 + 1],
      data,
      listed: [{ url, owner: ALICE, access: "private" }],
      upload: { size: 256, type },
      files: 1,
      download: Buffer.from(Array.from({ length: 256 }, (_, byte) => byte)).toString("hex"),
      range: "fdfeff",
      copy: data,
      markdown: '# Café\n\n"Plan" B\n',
      named: "draft",
      earlier: "Plan",
      reverted: true,
      rules: 1,
      allowed: true,
      deleted: "gone",
    });
    assert.deepEqual(Object.keys(times).sort(), ["file", "link", "listed", "object", "version"]);
    for (const [name, time] of Object.entries(times)) assert.ok(time >= started - 1000, `the time of ${name} is ${time}`);
  });
}
