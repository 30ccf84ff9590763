// Restores, erasure and usage beside a release that has none of them.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import * as Y from "yjs";
import { writeTemporary } from "../e2e/support/identity_provider.mjs";
import { NatsServer, ready, RECOVERY, startMember } from "../e2e/support/nats.mjs";
import { until } from "../e2e/support/providers.mjs";
import { objectPath, restClient } from "../e2e/support/rest_client.mjs";
import { as, killChildren, run, startHub, temporaryDirectory } from "../e2e/support/support.mjs";
import { OLD } from "./versions.mjs";

const BOB = "hyperty://example.org/bob";
const more = ["--config", writeTemporary({ history: ["**"] })];
test.after(killChildren);

async function backUp(storage, executable) {
  const file = join(temporaryDirectory(), "backup.db");
  const { status, stderr } = await run(["backup", file, ...storage], {}, undefined, executable);
  assert.equal(status, 0, stderr);
  return file;
}

/** Has Bob spoil Ann's object after a backup by the old command. Returns the new commands for it. */
async function prepare(hub, room, storage) {
  await restClient(hub, "ann").create(room);
  await restClient(hub, "bob").set(room, "title", "Plan");
  const backup = await backUp(storage, OLD.executable);
  await restClient(hub, "bob").set(room, "title", "Spoiled");
  return [["ls", room, "--usage"], ["restore", backup, "--only", room, "--replace"], ["erase-identity", BOB], ["compact", room, "--erase-history"]];
}

/** Each command must fail with `error`, or succeed if there is none. */
async function runAll(hub, commands, error) {
  for (const words of commands) {
    const { status, stderr } = await run([...words, ...as("ann")], hub.env);
    assert.equal(status, error ? 1 : 0, `${words.join(" ")}: ${stderr}`);
    assert.match(stderr, error ?? /^$/);
  }
}

test("an old hub refuses the commands, and they work on its data after the upgrade", async () => {
  const old = await startHub({ executable: OLD.executable, more });
  const storage = ["--data", old.data];
  const commands = await prepare(old, "board", storage);
  await restClient(old, "bob").create("deleted");
  await restClient(old, "bob").remove("deleted");
  await runAll(old, commands, /upgrade/);
  await runAll(old, [["info", "board"]]);
  assert.deepEqual(await restClient(old, "ann").read("board"), { title: "Spoiled" });
  await old.stop();

  const hub = await startHub({ data: old.data, more });
  await runAll(hub, commands);
  assert.deepEqual(await restClient(hub, "ann").read("board"), { title: "Plan" });
  const bytes = readFileSync(await backUp(storage));
  assert.deepEqual([BOB, "Spoiled"].filter((text) => bytes.includes(text)), []);
});

test("an old hub opens new objects, erased ones and stripped tombstones", async () => {
  const hub = await startHub({ more });
  const commands = await prepare(hub, "board", ["--data", hub.data]);
  await runAll(hub, commands.filter(([name]) => name !== "restore"));
  await restClient(hub, "ann").create("deleted");
  await restClient(hub, "ann").remove("deleted");
  await hub.stop();
  const ann = restClient(await startHub({ executable: OLD.executable, data: hub.data, more }), "ann");
  assert.deepEqual(await ann.read("board"), { title: "Spoiled" });
  assert.equal((await ann.send("GET", objectPath("deleted"))).status, 410);
  assert.equal((await ann.create("deleted")).status, 201);
});

test("a subdocument that an old hub has added keeps its deleted parent's rights", async () => {
  let hub = await startHub();
  const switchTo = async (executable) => (hub = await hub.stop().then(() => startHub({ executable, data: hub.data })));
  await runAll(hub, [["create", "book", "--access", "private", "--invite", BOB]]);
  await switchTo(OLD.executable);
  const doc = new Y.Doc();
  doc.getMap("pages").set("first", new Y.Doc({ guid: "page" }));
  await restClient(hub, "ann").send("POST", `${objectPath("book")}/update`, Y.encodeStateAsUpdate(doc));
  await until(async () => (await restClient(hub, "ann").send("GET", objectPath("page"))).ok, "the subdocument");
  await switchTo();
  await restClient(hub, "ann").remove("book");
  await switchTo();
  for (const [name, status] of Object.entries({ bob: 200, eve: 403 })) assert.equal((await restClient(hub, name).send("GET", objectPath("page"))).status, status);
});

test("a cluster refuses the commands until its last old hub has left", async (t) => {
  const nats = await new NatsServer().start();
  t.after(() => nats.kill());
  const [old, hub] = [await startMember(nats.url, { executable: OLD.executable }), await startMember(nats.url)];
  await ready(old, hub);
  const commands = [...(await prepare(old, "theirs", ["--cluster", nats.url])), ...(await prepare(hub, "ours", ["--cluster", nats.url]))];
  for (const each of [old, hub]) await runAll(each, commands, /upgrade/);
  await runAll(hub, [["info", "theirs"]]);
  await old.stop();
  await until(async () => (await hub.metric("cluster_hubs")) === 1, "the old hub to leave", RECOVERY);
  await runAll(hub, commands);
  for (const room of ["theirs", "ours"]) assert.deepEqual(await restClient(hub, "ann").read(room), { title: "Plan" });
});
