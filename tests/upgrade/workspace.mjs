// Lists, attached files and stored deletions beside a release that has none of them.
import assert from "node:assert/strict";
import test from "node:test";
import "fake-indexeddb/auto";
import { indexedDbStorage } from "@syncline/client";
import { offlineSyncer } from "../e2e/support/js_support.mjs";
import { NatsServer, ready, RECOVERY, startMember } from "../e2e/support/nats.mjs";
import { until } from "../e2e/support/providers.mjs";
import { killChildren, startHub, unique } from "../e2e/support/support.mjs";
import { OLD } from "./versions.mjs";

test.after(killChildren);

async function connect(t, hub) {
  const ann = offlineSyncer(hub, "ann", indexedDbStorage(unique()), { localFirst: true });
  t.after(() => ann.close());
  await ann.goOnline();
  return ann;
}

test("an old hub serves stored lists and deletions, and rejects `keep` and attached files", async (t) => {
  const ann = await connect(t, await startHub({ executable: OLD.executable }));
  const [kept, deleted] = [await ann.create("cards/a", { title: "Roof" }), await ann.create("cards/b", { title: "Door" })];
  const list = await ann.watchList("cards/*", { only: ["/title"] });
  await assert.rejects(ann.watchList("cards/*", { keep: true }), { code: 400 });
  await ann.goOffline();
  await ann.delete(deleted.url);
  const file = await kept.attach(new Blob(["photo"]));
  await ann.goOnline();
  await until(() => list.confirmed, "a confirmed list");
  assert.deepEqual(list.entries.map(({ value }) => value.title), ["Roof"]);
  await assert.rejects(ann.read(deleted.url), { code: 410 });
  const [edit] = await ann.rejected();
  assert.deepEqual([edit.file, edit.error.code, await (await ann.rejectedFile(edit)).text()], [file, 400, "photo"]);
});

test("an attached file waits until a cluster's last old hub has left", async (t) => {
  const nats = await new NatsServer().start();
  t.after(() => nats.kill());
  const [old, hub] = [await startMember(nats.url, { executable: OLD.executable }), await startMember(nats.url)];
  await ready(old, hub);
  const [ann, other] = [await connect(t, hub), await connect(t, old)];
  const { url } = await other.create("theirs", {});
  const theirs = await ann.subscribe(url);
  const file = await theirs.attach(new Blob(["photo"]));
  await assert.rejects(ann.signOut({ timeout: 2000 }), { reason: "unsent_edits" });
  await old.stop();
  await until(() => ann.syncStatus.unsent === 0, "the upload", RECOVERY + 30_000);
  assert.deepEqual([await ann.rejected(), await (await theirs.download(file)).text()], [[], "photo"]);
});
