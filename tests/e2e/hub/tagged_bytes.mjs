// Bytes as {"$bytes": "BASE64"}, in REST and in the command.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { as, asking, startHub, syncer, temporaryDirectory, unique } from "../support/support.mjs";

const config = join(temporaryDirectory(), "hub.json");
writeFileSync(config, JSON.stringify({ history: ["**"] }));
const hub = await startHub({ more: ["--config", config] });
const alice = syncer(hub, "alice");
test.after(async () => {
  await alice.close();
  await hub.stop();
});

const STORED = { key: Uint8Array.of(1, 2), list: [Uint8Array.of()], map: { $bytes: Uint8Array.of(255) }, other: { $bytes: "x", n: 1 } };
const TAGGED = { key: { $bytes: "AQI=" }, list: [{ $bytes: "" }], map: { $$bytes: { $bytes: "/w==" } }, other: STORED.other };
const stored = async (url) => (await alice.subscribe(url)).toJSON();

async function rest(method, path, body, type = "application/json") {
  const address = `http://127.0.0.1:${hub.port}/api/v1/objects${path}${path.includes("?") ? "&" : "?"}identity=hyperty://example.org/alice`;
  const response = await fetch(address, { method, body: JSON.stringify(body), headers: { "Content-Type": type } });
  const text = await response.text();
  return response.ok && text ? JSON.parse(text) : response.status;
}

test("REST reads and writes the tagged form only if it is asked to", async () => {
  const url = unique();
  const object = `/${encodeURIComponent(url)}`;
  await rest("POST", "?bytes=base64", { url, data: TAGGED });
  assert.deepEqual(await stored(url), STORED);
  for (const query of ["", "&at=1"]) assert.deepEqual(await rest("GET", `${object}/data?bytes=base64${query}`), TAGGED);
  assert.deepEqual(await rest("GET", `${object}/data/key`), { 0: 1, 1: 2 });

  assert.equal(await rest("PUT", `${object}/data/a?bytes=base64`, TAGGED.key), 204);
  assert.equal(await rest("PATCH", `${object}/data?bytes=base64`, { b: TAGGED.key }, "application/merge-patch+json"), 204);
  assert.equal(await rest("PUT", `${object}/data/c`, TAGGED.key), 204);
  const ops = ["/a", "/b", "/c"].map((pointer) => ({ op: "get", pointer }));
  assert.deepEqual((await rest("POST", `${object}/edit?bytes=base64`, { ops })).results, [TAGGED.key, TAGGED.key, { $$bytes: "AQI=" }]);

  for (const wrong of ["AQI", 1]) assert.equal(await rest("PUT", `${object}/data/a?bytes=base64`, { $bytes: wrong }), 400);
  assert.equal(await rest("GET", `${object}/data?bytes=hex`), 400);
});

test("so does the command", async () => {
  const [url, command] = [unique(), asking(hub)];
  const options = ["--base64", ...as("alice")];
  await command.ok(["create", url, "--data", JSON.stringify({ ...TAGGED, key: null }), ...options]);
  await command.ok(["set", url, "/key", JSON.stringify(TAGGED.key), ...options]);
  assert.deepEqual(await stored(url), STORED);
  assert.deepEqual(await command.json(["get", url, ...options]), TAGGED);
  const ops = [{ op: "test", pointer: "/key", value: TAGGED.key }, { op: "get", pointer: "/list" }];
  assert.deepEqual(await command.json(["edit", url, JSON.stringify(ops), ...options]), [null, TAGGED.list]);
  assert.deepEqual(await command.json(["get", url, "/key", ...as("alice")]), { 0: 1, 1: 2 });
});
