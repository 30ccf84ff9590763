// The command with an encrypted data file.
import assert from "node:assert/strict";
import { randomBytes, randomUUID } from "node:crypto";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { asking, run, startHub, temporaryDirectory, unique } from "../support/support.mjs";

const directory = temporaryDirectory();
const [url, file, key] = [unique(), join(directory, "ann.db"), randomBytes(32)];
const hex = key.toString("hex");
const hub = await startHub();
const { ok, fails } = asking({ env: { ...hub.env, SYNCLINE_DATA: file } });

function keyOption(content) {
  const path = join(directory, randomUUID());
  writeFileSync(path, content, { mode: 0o600 });
  return ["--data-key-file", path];
}

await ok(["create", url, "--data", '{"note":"confidential"}', ...keyOption(key)]);
test.after(() => hub.stop());

test("the key may be bytes, or digits as any editor saves them", async () => {
  const windows = `\ufeff${hex.toUpperCase()}\r\n`;
  for (const content of [key, hex, `${hex}\n`, windows, Buffer.from(windows, "utf16le")]) {
    assert.equal(await ok(["get", url, "/note", ...keyOption(content)]), '"confidential"');
  }
  assert.doesNotMatch(readFileSync(file, "latin1"), /confidential|comm:|hyperty:/);
});

test("a wrong or missing key is named", async () => {
  await fails(["get", url], /encrypted: .*--data-key-file/);
  await fails(["get", url, ...keyOption(randomBytes(32))], /another key/);
});

test("an invalid key file creates no plain data file", async () => {
  const other = join(directory, "other.db");
  for (const option of [...["", "password", hex.slice(1), `${hex.slice(1)}g`].map(keyOption), ["--data-key-file", ""]]) {
    const { status } = await run(["get", url, "--data", other, ...option], hub.env);
    assert.notEqual(status, 0);
    assert.ok(!existsSync(other));
  }
});

test("a key without a data file is wrong usage", async () => {
  for (const words of [["get", url], ["set", url, "/note", "1"], ["delete", url], ["create", unique()]]) {
    const { status, stderr } = await run([...words, ...keyOption(key)], hub.env);
    assert.equal(status, 2);
    assert.match(stderr, /--data-key-file needs a data file/);
  }
});

test("check does not count the owner's record as an object", async () => {
  assert.match(await ok(["check", file]), /^ok: 1 object /);
});

test("check needs no key", async () => {
  assert.equal((await run(["check", "--repair", file])).status, 0);
  assert.equal(await ok(["get", url, "/note", ...keyOption(key)]), '"confidential"');
});
