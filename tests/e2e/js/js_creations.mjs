// Requests of the JavaScript client wait behind the creation of their object, and `delete` cancels one that was never sent.
import "fake-indexeddb/auto";
import assert from "node:assert/strict";
import test from "node:test";
import { indexedDbStorage } from "@syncline/client";
import { offlineSyncer } from "../support/js_support.mjs";
import { startHub, syncer, unique, within } from "../support/support.mjs";

const BOB = "hyperty://example.org/bob";
const hub = await startHub();
const bob = syncer(hub, "bob");
const syncers = [bob];
test.after(async () => {
  await Promise.all(syncers.map((each) => each.close()));
  await hub.stop();
});
test.beforeEach((t) => void t.mock.method(console, "warn", () => {}));

/** One of Ann's tabs, which is offline. */
function tabOf(database, options) {
  syncers.push(offlineSyncer(hub, "ann", database && indexedDbStorage(database), options));
  return syncers.at(-1);
}
const outcomeOf = (request) => request.then(() => "done", ({ code }) => code);

/** Each takes the tab that has created the object, and returns the one that makes the requests. */
const PLACES = {
  "an open copy": async (tab) => tab,
  "a closed copy": async (tab, url) => (await tab.unsubscribe(url), tab),
  "an earlier run": async (tab, _url, database) => (await tab.close(), tabOf(database)),
};

async function createOffline(place, url, options) {
  const database = unique();
  const tab = tabOf(database);
  const note = await tab.create(url, { title: "Leak" }, options);
  note.value.steps = ["look"];
  return Object.assign(await PLACES[place](tab, url, database), { database });
}

for (const place of Object.keys(PLACES)) {
  test(`requests follow the creation and the edits of ${place}, in their order`, async () => {
    const url = unique();
    const ann = await createOffline(place, url, { access: "members" });
    const answers = Promise.all([
      ann.setMember(url, BOB, "editor"),
      ann.edit(url, [{ op: "add", pointer: "/steps/-", value: "fix" }]),
      ann.describe(url),
      ann.read(url, "/steps"),
    ]);
    await ann.goOnline({ flush: false });
    assert.deepEqual((await answers).at(-1), ["look", "fix"]);
    assert.equal(await bob.read(url, "/title"), "Leak");
  });

  test(`requests leave another user's object alone if its URL fails the creation of ${place}`, async () => {
    const url = unique();
    const everyone = { rules: [{ effect: "allow", actions: ["read", "subscribe", "write", "administer"], who: "*" }] };
    await bob.create(url, { title: "Bob's" }, { access: everyone });
    const ann = await createOffline(place, url);
    const outcomes = [ann.edit(url, [{ op: "set", pointer: "/title", value: "Ann's" }]), ann.setAccess(url, "private")].map(outcomeOf);
    await ann.goOnline();
    assert.deepEqual([await Promise.all(outcomes), await bob.read(url, "/title")], [[409, 409], "Bob's"]);
    assert.equal((await ann.rejected(url))[0].error.reason, "exists");
  });

  test(`offline, delete cancels the creation of ${place}`, async () => {
    const url = unique();
    const ann = await createOffline(place, url);
    const shared = outcomeOf(ann.invite(url, BOB));
    await ann.delete(url);
    assert.deepEqual([await shared, await ann.objects(), await ann.rejected()], [410, [], []]);
    await ann.goOnline();
    await tabOf(ann.database).goOnline();
    assert.equal(await outcomeOf(bob.describe(url)), 404);
    await ann.create(url, { title: "Again" });
    assert.equal(await bob.read(url, "/title"), "Again");
  });
}

test("a request fails with the error of a creation that the hub rejects", async () => {
  const url = unique();
  const ann = await createOffline("an open copy", url, { schema: { required: ["owner"] } });
  const outcome = outcomeOf(ann.describe(url));
  await ann.goOnline({ flush: false });
  assert.equal(await outcome, 422);
});

test("a request goes on waiting when its copy is closed, and ends with its timeout", async () => {
  const [url, ann, hasty] = [unique(), tabOf(unique()), tabOf(unique(), { timeout: 50 })];
  await Promise.all([ann.create(url, { title: "Leak" }), hasty.create(`${url}-2`)]);
  const title = ann.read(url, "/title");
  await ann.unsubscribe(url);
  assert.equal(await outcomeOf(hasty.describe(`${url}-2`)), 408);
  await ann.goOnline();
  assert.equal(await title, "Leak");
});

test("without a storage, a request follows an open that it did not await", async () => {
  const [url, ann] = [unique(), tabOf()];
  const answers = Promise.all([ann.open(url, { initial: { title: "Leak" } }), ann.read(url, "/title")]);
  await ann.goOnline({ flush: false });
  assert.equal((await answers)[1], "Leak");
});

test("an upload does not go to the object that has taken its URL", async () => {
  const url = unique();
  await bob.create(url, {}, { access: "open" });
  const ann = tabOf(unique());
  const note = await ann.create(url, {});
  const online = ann.goOnline();
  assert.equal(await outcomeOf(note.upload(new Uint8Array(1))), 409);
  await online;
});

test("a delete that precedes a create is for the earlier object", async () => {
  const [url, laptop] = [unique(), tabOf()];
  await laptop.goOnline();
  await laptop.create(url, { title: "Old" });
  const ann = tabOf(unique());
  const answers = Promise.all([ann.delete(url), ann.create(url, { title: "New" })]);
  await ann.goOnline();
  await answers;
  await ann.flush();
  assert.equal(await bob.read(url, "/title"), "New");
});

test("the hub decides about a delete after a create whose answer was lost", async () => {
  const [url, database] = [unique(), unique()];
  const first = tabOf(database);
  await first.create(url, {});
  await first.goOnline({ flush: false });
  first.socket.onmessage = null;
  while ((await outcomeOf(bob.describe(url))) === 404);
  await first.close();

  const hasty = tabOf(database, { timeout: 50 });
  assert.equal(await outcomeOf(hasty.delete(url)), 408);
  await hasty.close();
  const ann = tabOf(database);
  await Promise.all([ann.delete(url), ann.goOnline({ flush: false })]);
  assert.equal(await outcomeOf(bob.describe(url)), 410);
});

test("a delete of an object that was only opened offline reaches the hub's object", async () => {
  const [url, laptop, ann] = [unique(), tabOf(), tabOf(unique())];
  await laptop.goOnline();
  await laptop.open(url);
  await ann.open(url);
  await Promise.all([ann.delete(url), ann.goOnline({ flush: false })]);
  assert.equal(await outcomeOf(bob.describe(url)), 410);
});

test("a tab follows when another one cancels or sends its creation", async () => {
  const [cancelled, sent, database] = [unique(), unique(), unique()];
  const [one, other] = [tabOf(database), tabOf(database)];
  const notes = await Promise.all([one.create(cancelled, {}), one.create(sent, { title: "Leak" }, { access: "open" })]);
  await one.save();
  await other.subscribe(cancelled);
  await other.delete(cancelled);
  assert.equal((notes[0].ended ?? (await within(notes[0].once("ended"), "the end"))).code, 410);

  await other.goOnline();
  await other.close();
  await bob.edit(sent, [{ op: "set", pointer: "/title", value: "Fixed" }]);
  await one.goOnline();
  assert.deepEqual([notes[1].value.title, await outcomeOf(bob.describe(cancelled))], ["Fixed", 404]);
});
