// What a list costs one hub, and that its index hides nothing.
import assert from "node:assert/strict";
import { join } from "node:path";
import test from "node:test";
import { until } from "../../support/until.mjs";
import { at, examined, id, ListModel } from "../support/list_model.mjs";
import { yWebsocket } from "../support/providers.mjs";
import { metric } from "../support/rest_client.mjs";
import { asking, killChildren, startHub, syncer, temporaryDirectory } from "../support/support.mjs";

test.after(killChildren);

for (const hasTokens of [true, false]) {
  test(`the index equals the scan, also after a kill and a restore, ${hasTokens ? "with" : "without"} tokens`, async () => {
    const model = new ListModel({ hasTokens });
    const start = (data) => startHub({ data, more: ["--threads", "3", ...model.configure()] });
    const [backup, restored] = [join(temporaryDirectory(), "backup.db"), temporaryDirectory()];
    let hub = await start();
    await model.run([hub], 15);
    await asking(hub).ok(["backup", backup, "--data", hub.data]);
    await hub.stop("SIGKILL");
    await model.run([(hub = await start(hub.data))], 8);
    await hub.stop();
    await asking(hub).ok(["restore", backup, "--data", restored]);
    await model.run([(hub = await start(restored))], 8);
    await hub.stop();
  });
}

async function startWithUsers(t) {
  const hub = await startHub({ more: ["--threads", "2"] });
  const [ann, bob] = [syncer(hub, "ann"), syncer(hub, "bob")];
  t.after(() => Promise.all([ann.close(), bob.close()]));
  await bob.create("boards/private", {}, { access: "private" });
  await until(async () => (await examined(hub, () => ann.list(at("boards/*")))) === 0, "the index");
  return { hub, ann, bob };
}

const createMany = (user, prefix, count, access) => Promise.all(Array.from({ length: count }, (_, i) => user.create(prefix + i, {}, { access })));

test("a list examines its caller's objects and those with wide rules, and no others", async (t) => {
  const { hub, ann, bob } = await startWithUsers(t);
  await createMany(ann, "boards/own-", 3, "private");
  for (const batch of "abcd") await createMany(bob, `boards/${batch}`, 300, "private");
  await bob.invite("boards/d99", id("ann"));
  const work = (glob, length) => examined(hub, async () => assert.equal((await ann.list(at(glob))).length, length));
  assert.equal(await work("boards/*", 4), 4);

  // These take several pages of candidates, which the rules or the glob reject.
  await createMany(bob, "boards/also-", 350, { rules: [{ effect: "allow", actions: ["read", "subscribe"], who: "hyperty://example.org/b*" }] });
  assert.equal(await work("boards/*", 4), 354);
  const first = async (glob) => (await ann.list(at(glob), { limit: 1 }))[0].url;
  assert.deepEqual([await first("boards/*"), await first("boards/*n-2")], ["yjs://local/boards/d99", "yjs://local/boards/own-2"]);
});

test("without tokens, every user finds a private object that has no owner", async (t) => {
  const { hub, ann, bob } = await startWithUsers(t);
  yWebsocket(t, hub.url, "notes").doc.getMap("data").set("title", "Notes");
  await until(async () => (await ann.list(at("note*"))).length === 1, "the room");
  await bob.setAccess("notes", "private");
  assert.deepEqual(await ann.list(at("note*")), await bob.list(at("notes")));
});

test("a list of titles leaves its objects unloaded, and still follows them", async (t) => {
  const { hub: first, ann: owner } = await startWithUsers(t);
  await createMany(owner, "boards/", 60, "private");
  await first.stop();
  const hub = await startHub({ data: first.data });
  const ann = syncer(hub, "ann");
  t.after(() => ann.close());
  const list = await ann.watchList("boards/*", { only: ["/title"] });
  assert.equal(list.entries.length, 60);
  // Other idle rooms stay for 30 s.
  await until(async () => (await metric(hub, "objects_loaded")) === 0, "the rooms to go", 20_000);
  await ann.edit("boards/0", [{ op: "set", pointer: "/title", value: "Plan" }]);
  await until(() => list.entries[0].value.title === "Plan", "the new title");
});
