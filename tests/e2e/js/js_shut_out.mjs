// Users who are shut out: a stored edit whose user may no longer open the object, and join requests.
import assert from "node:assert/strict";
import { join } from "node:path";
import test from "node:test";
import { fileStorage } from "@syncline/client/file-storage";
import { offlineSyncer } from "../support/js_support.mjs";
import { startHub, syncer, temporaryDirectory, unique } from "../support/support.mjs";

const BOB = "hyperty://example.org/bob";
const WITHOUT_FLUSH = { flush: false };
const hub = await startHub();
const owner = syncer(hub, "owner");
test.after(async () => {
  await owner.close();
  await hub.stop();
});

/** Bob edits a new plan offline. Returns its URL, and a function that starts his program again, offline. */
async function editOffline(t, write = (steps) => steps.push("paint")) {
  const file = join(temporaryDirectory(), "client.db");
  const { url } = await owner.create(unique(), { steps: ["saw"] }, { access: "members" });
  await owner.setMember(url, BOB, "editor");
  let bob;
  const start = async (options) => {
    await bob?.close();
    return (bob = offlineSyncer(hub, "bob", fileStorage(file), options));
  };
  t.after(() => bob.close());
  await (await start()).goOnline();
  const plan = await bob.subscribe(url);
  await bob.goOffline();
  write(plan.value.steps);
  await bob.close();
  return { url, start };
}

const ENDS = {
  denied: (url) => owner.removeMember(url, BOB),
  kicked: (url) => owner.kick(url, BOB),
  gone: (url) => owner.delete(url),
};

for (const [reason, end] of Object.entries(ENDS)) {
  test(`${reason}: the edit is rejected once, flush succeeds, and signing out fails`, async (t) => {
    const { url, start } = await editOffline(t);
    await end(url);
    for (let run = 0; run < 2; ++run) {
      const bob = await start();
      await Promise.all([bob.flush(), bob.goOnline(WITHOUT_FLUSH)]);
      const edits = await bob.rejected();
      assert.deepEqual(
        edits.map(({ error, writes }) => [error.reason, writes[0].inserted]),
        [[reason, ["paint"]]],
      );
      await assert.rejects(bob.signOut(), { code: 409, reason: "rejected_edits" });
    }
  });
}

test("a member who is added again sends the edit only by resuming it", async (t) => {
  const { url, start } = await editOffline(t);
  await ENDS.denied(url);
  let bob = await start();
  const reported = (await bob.subscribe(url)).once("rejected");
  await bob.goOnline(WITHOUT_FLUSH);
  assert.equal((await reported).error.code, 403);

  await owner.setMember(url, BOB, "editor");
  bob = await start();
  const plan = await bob.subscribe(url);
  await Promise.all([plan.flush(), bob.goOnline(WITHOUT_FLUSH)]);
  assert.deepEqual([plan.toJSON().steps, await owner.read(url, "/steps")], [["saw"], ["saw"]]);
  await bob.resume(plan.rejected[0]);
  await bob.flush();
  assert.deepEqual(await owner.read(url, "/steps"), ["saw", "paint"]);
  await bob.signOut();
});

test("resume judges by the hub's state, and not by a stale stored copy", async (t) => {
  const { url, start } = await editOffline(t, (steps) => (steps[0] = "cut"));
  await ENDS.denied(url);
  await owner.edit(url, [{ op: "set", pointer: "/steps/0", value: "drill" }]);
  const bob = await start();
  await Promise.all([bob.flush(), bob.goOnline(WITHOUT_FLUSH)]);
  const [edit] = await bob.rejected();
  await assert.rejects(bob.resume(edit), { code: 403 });
  await owner.setMember(url, BOB, "editor");
  await assert.rejects(bob.resume(edit), { code: 404 });
  await bob.flush();
  assert.deepEqual([await owner.read(url, "/steps"), await bob.rejected()], [["drill"], [edit]]);
});

test("an outdated program leaves its edit to the upgraded one", async (t) => {
  const { url, start } = await editOffline(t);
  await owner.setSchema(url, {}, { minAppVersion: 2 });
  let bob = await start({ appVersion: 1 });
  await bob.goOnline(WITHOUT_FLUSH);
  await assert.rejects(bob.flush(), { reason: "upgrade_required" });
  bob = await start({ appVersion: 2 });
  await Promise.all([bob.flush(), bob.goOnline(WITHOUT_FLUSH)]);
  assert.deepEqual(await owner.read(url, "/steps"), ["saw", "paint"]);
});

test("a handler of join requests denies one by returning false", async (t) => {
  const bob = syncer(hub, "bob");
  t.after(() => bob.close());
  for (const [result, expected] of [[false, 403], [true, "admitted"], [undefined, "admitted"]]) {
    const plan = await owner.create(unique(), {}, { access: "private" });
    plan.handle("subscribe", async () => result);
    plan.handle("execute:isDone", () => false);
    await owner.ping();
    assert.equal(await bob.subscribe(plan.url).then(() => "admitted", ({ code }) => code), expected, String(result));
    assert.equal(await owner.execute(plan.url, "isDone"), false);
  }
});
