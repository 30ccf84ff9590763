// Which copies create an object again that the hub has lost, and with which rights.
import assert from "node:assert/strict";
import { join } from "node:path";
import test from "node:test";
import { liveText } from "@syncline/client";
import { DEADLINE, until } from "../../support/until.mjs";
import { connect, continues, id, startSite, waits } from "../support/restored_hub.mjs";
import { run, temporaryDirectory } from "../support/support.mjs";

const URL = "acme/salaries";
const SCHEMA = { properties: { ann: { type: "number" } } };

/** Ann creates the object, and Bob opens it with `bobs`. Then the hub loses everything. Both tabs are offline. */
async function lose(t, settings, { bobs = {}, anns = {}, stored = true, before } = {}) {
  t.mock.method(console, "warn", () => {});
  const site = await startSite(t);
  await site.ask("ann", async (ann) => {
    await ann.create(URL, { ann: 100, notes: [] }, settings);
    if (settings.access === "members") await ann.setMember(URL, id("bob"), "editor");
  });
  const [ann, bob] = [await site.tab("ann", { stored }), await site.tab("bob", { stored })];
  const [hers, his] = [await ann.open(URL, anns), await bob.open(URL, bobs)];
  await before?.({ ann, hers, his });
  await site.restart(null, temporaryDirectory());
  const describe = () => site.ask("ann", (asking) => asking.describe(URL));
  const read = (name = "ann") => site.ask(name, (asking) => asking.read(URL));
  return { site, ann, bob, hers, his, describe, read };
}

for (const stored of [true, false]) {
  test(`an editor's copy waits for the owner's, and then sends its edits (${stored ? "with" : "no"} storage)`, async (t) => {
    const anns = { access: "open", schema: null, invite: [id("eve")] };
    // Only Bob's copy has this acknowledged edit.
    const before = async ({ ann, his }) => {
      await ann.goOffline();
      his.value.notes.push("acknowledged");
      await his.flush();
    };
    const { site, ann, bob, hers, his, describe, read } = await lose(t, { access: "members", schema: SCHEMA }, { anns, stored, before });
    const events = [];
    his.on("waiting", (error) => events.push(error && `${error.code} ${error.reason}`));
    his.value.notes.push("offline");
    await connect(bob);
    await waits(his, 404);
    his.value.notes.push("waiting");
    await assert.rejects(bob.flush(), { code: 404, reason: "awaits_owner" });
    await assert.rejects(describe(), { code: 404 });

    hers.value.ann = 110;
    await connect(ann);
    await hers.flush();
    const { owner, access, schema, invited } = await describe();
    assert.deepEqual([owner, access, schema, invited], [id("ann"), "members", SCHEMA, []]);
    await assert.rejects(read("eve"), { code: 403 });
    await waits(his, 403);

    await site.ask("ann", (asking) => asking.setMember(URL, id("bob"), "editor"));
    await continues(his);
    const expected = { ann: 110, notes: ["acknowledged", "offline", "waiting"] };
    assert.deepEqual([await read(), his.toJSON(), his.rejected], [expected, expected, []]);
    assert.deepEqual(events, ["404 awaits_owner", "403 awaits_owner", null]);
  });
}

test("a copy that returns after the owner's sends its edits without waiting", async (t) => {
  const { site, ann, bob, hers, his, read } = await lose(t, { access: "open" });
  his.value.notes.push("offline");
  await connect(ann);
  await until(() => hers.channel !== 0, "the owner's channel");
  await connect(bob);
  await his.flush();
  assert.deepEqual(await read(), { ann: 100, notes: ["offline"] });

  await bob.goOffline();
  his.value.notes.push("before a reload");
  await bob.close();
  const reloaded = await site.tab("bob");
  assert.deepEqual([(await read()).notes, await reloaded.rejected()], [["offline", "before a reload"], []]);
});

for (const how of ["in memory", "stored", "reloaded"]) {
  test(`edits that the returned object forbids are reported, and the others arrive (${how})`, async (t) => {
    const lost = await lose(t, { access: "members", schema: SCHEMA }, { stored: how !== "in memory" });
    const { site, bob, his, read } = lost;
    let { ann, hers } = lost;
    hers.transact(() => (hers.value.ann = "much"));
    hers.transact(() => hers.value.notes.push("valid"));
    his.value.notes.push("a viewer's");
    if (how === "reloaded") {
      await ann.close();
      ann = await site.tab("ann", { offline: true });
      hers = await ann.open(URL);
    }
    await connect(bob);
    await waits(his, 404);
    await connect(ann);
    await ann.setMember(URL, id("bob"), "viewer");
    await continues(his);
    const expected = { ann: 100, notes: ["valid"] };
    assert.deepEqual([await read(), hers.toJSON(), his.toJSON()], [expected, expected, expected]);
    assert.deepEqual([hers, his].map(({ rejected }) => rejected.map(({ error }) => error.code)), [[422], [403]]);
  });
}

test("a waiting copy logs a warning, and survives a reload", async (t) => {
  const { site, bob, his, describe } = await lose(t, { access: "open" });
  his.value.notes.push("offline");
  await connect(bob);
  await waits(his, 404);
  assert.match(console.warn.mock.calls[0].arguments[0], /keeps its edits.*example\.org\/ann/);
  await bob.close();
  const reloaded = await site.tab("bob", { offline: true });
  const again = await reloaded.open(URL);
  await connect(reloaded);
  await waits(again, 404);
  assert.deepEqual([again.toJSON().notes, again.pending], [["offline"], 1]);
  await assert.rejects(describe(), { code: 404 });
});

test("a waiting copy sends nothing to another identity's object at its URL", async (t) => {
  const { site, ann, bob, hers, his, read } = await lose(t, { access: "open" });
  his.on("rejected", () => {});
  his.value.notes.push("for Ann");
  await connect(ann);
  await until(() => hers.channel !== 0, "the owner's channel");
  // The object has the mark of the lost one.
  await ann.transfer(URL, id("eve"), { atOnce: true });
  await connect(bob);
  await until(() => his.rejected.length > 0, "a report");
  assert.deepEqual([his.rejected[0].error.reason, (await read()).notes], ["recreated", []]);
  assert.equal(await site.ask("eve", (eve) => eve.read(URL, "/ann")), 100);
});

test("the owner's partial copy waits for a whole one", async (t) => {
  const { ann, hers, describe } = await lose(t, { access: "open" }, { anns: { only: ["/notes"] } });
  await connect(ann);
  await waits(hers, 404);
  await assert.rejects(describe(), { code: 404 });
});

const ANYONE = { rules: [{ effect: "allow", actions: ["read", "subscribe", "write", "administer"], who: "*" }] };
for (const [what, settings] of Object.entries({ "is not durable": { access: "open", durable: false }, "anyone may administer": { access: ANYONE } })) {
  test(`any copy creates an object again that ${what}`, async (t) => {
    const { bob, his, describe, read } = await lose(t, settings, { bobs: { access: "open" } });
    his.value.notes.push("offline");
    await connect(bob);
    await his.flush();
    const { owner, access } = await describe();
    assert.deepEqual([owner, access, await read()], [id("bob"), "open", { ann: 100, notes: ["offline"] }]);
  });
}

test("any copy creates an open object without an owner again", async (t) => {
  const site = await startSite(t);
  await fetch(`${site.env.SYNCLINE_HUB.replace("ws", "http")}/api/v1/objects`, { method: "POST", body: JSON.stringify({ url: URL, access: "open", data: { n: 1 } }) });
  const bob = await site.tab("bob");
  const his = await bob.open(URL);
  await site.restart(null, temporaryDirectory());
  his.value.n++;
  await connect(bob);
  assert.deepEqual(await bob.read(URL), { n: 2 });
});

// ---- A real backup and restore. tests/crossings/devices.mjs has the cases that all languages share. ----

/** Resolves to a site with a backup, and a function that restores it. */
async function backedUpSite(t, before = (ann) => ann.create("acme/old")) {
  t.mock.method(console, "warn", () => {});
  const [site, file] = [await startSite(t), join(temporaryDirectory(), "hub.db")];
  const command = async (name) => assert.equal((await run([name, file, "--data", site.data])).status, 0);
  await site.ask("ann", before);
  await command("backup");
  return { site, file, restore: () => site.restart(() => command("restore")) };
}

test("signOut() keeps the closed copy of a lost object, until its owner has opened it", async (t) => {
  const { site, restore } = await backedUpSite(t);
  const ann = await site.tab("ann");
  await ann.create(URL, { ann: 100 }, { access: "private" });
  await ann.unsubscribe(URL);
  await restore();
  await connect(ann);
  await assert.rejects(ann.signOut({ timeout: DEADLINE }), { reason: "unsent_edits", message: /salaries/ });
  await ann.open(URL);
  await ann.signOut({ timeout: DEADLINE });
  assert.deepEqual(await site.ask("ann", (asking) => asking.read(URL)), { ann: 100 });
});

test("signOut() sends what a restore has taken from closed copies, a few at a time", async (t) => {
  const urls = Array.from({ length: 30 }, (_, n) => `acme/${n}`);
  const { site, restore } = await backedUpSite(t, (ann) => Promise.all(urls.map((url) => ann.create(url, { old: true }))));
  const ann = await site.tab("ann");
  await Promise.all(urls.map(async (url) => {
    const { value } = await ann.subscribe(url);
    delete value.old;
    value.url = url;
    await ann.unsubscribe(url);
  }));
  await restore();
  await connect(ann);
  let most = 0;
  ann.socket.on("message", () => (most = Math.max(most, ann.subscriptions.objects.length)));
  await ann.signOut({ timeout: DEADLINE });
  assert.deepEqual(await site.ask("ann", (asking) => Promise.all(urls.map((url) => asking.read(url)))), urls.map((url) => ({ url })));
  assert.equal(most, 8);
});

test("signOut() passes over copies that were deleted, withdrawn or not durable, and sends no join request", async (t) => {
  const site = await startSite(t);
  const [ann, bob] = [await site.tab("ann", { stored: false }), await site.tab("bob")];
  const urls = ["acme/deleted", "acme/kicked", "acme/withdrawn", "acme/memory"];
  for (const url of urls) {
    await ann.create(url, { n: 1 }, { access: "private", invite: [id("bob")], durable: url !== "acme/memory" });
    await bob.subscribe(url);
    await bob.unsubscribe(url);
  }
  await Promise.all([ann.delete(urls[0]), ann.kick(urls[1], id("bob")), ann.removeMember(urls[2], id("bob")), ann.unsubscribe(urls[3])]);
  await site.restart();
  const onJoin = t.mock.fn(() => false);
  (await ann.subscribe(urls[2])).handle("subscribe", onJoin);
  await Promise.all([connect(ann), connect(bob)]);
  await ann.ping();
  await bob.signOut({ timeout: DEADLINE });
  assert.deepEqual([await (await site.tab("bob")).objects(), onJoin.mock.callCount()], [[], 0]);
});

test("signOut() fails if a connected hub does not answer for a closed copy", async (t) => {
  const ann = await (await startSite(t)).tab("ann");
  await ann.create(URL);
  await ann.unsubscribe(URL);
  ann.socket.pause();
  await assert.rejects(ann.signOut({ timeout: 10 }), { reason: "unsent_edits" });
  ann.socket.resume();
  await ann.signOut({ timeout: DEADLINE });
});

const reasonsOf = async (tab) => (await tab.rejected()).map(({ error }) => `${error.code} ${error.reason}`);

for (const how of ["in memory", "stored", "reloaded", "in two tabs"]) {
  test(`the owner's copy is kept if her second device has created the lost object afresh (${how})`, async (t) => {
    const { site, restore } = await backedUpSite(t);
    const initial = { title: "", notes: [] };
    let ann = await site.tab("ann", { stored: how !== "in memory" });
    let hers = await ann.open(URL, { initial });
    Object.assign(hers.value, { title: "Pay", body: liveText("text") });
    hers.value.notes.push({ id: "acknowledged" });
    hers.doc.getText("draft").insert(0, "bold", { bold: true });
    await hers.flush();
    const second = how === "in two tabs" && (await site.tab("ann"));
    const seconds = second && (await second.open(URL, { initial }));
    await restore();
    hers.value.notes.push({ id: "offline" });
    await site.ask("ann", async (device) => (await device.open(URL, { initial })).value.notes.push({ id: "new" }) && device.flush());
    if (how === "reloaded") {
      await ann.close();
      ann = await site.tab("ann", { offline: true });
      hers = await ann.open(URL, { initial });
    }
    for (const [tab, copy] of second ? [[ann, hers], [second, seconds]] : [[ann, hers]]) {
      await connect(tab);
      await until(() => copy.value.title === "", "the new object");
    }
    if (how !== "in memory") {
      await Promise.all([ann.save(), second && second.save()]);
      ann = await site.tab("ann");
      hers = await ann.open(URL);
    }
    assert.deepEqual(await reasonsOf(ann), ["410 lost"]);
    const [edit] = await ann.rejected();
    const notes = [{ id: "acknowledged" }, { id: "offline" }];
    assert.deepEqual(Object.fromEntries(edit.writes.map(({ root, path, value, inserted }) => [path[0] ?? root, value ?? inserted])), { title: "Pay", notes, body: "text", draft: "bold" });
    await ann.resume(edit);
    await ann.flush();
    assert.deepEqual(await ann.read(URL), { title: "Pay", notes: [{ id: "new" }, ...notes], body: "text" });
    assert.deepEqual(hers.doc.getText("draft").toDelta(), [{ insert: "bold", attributes: { bold: true } }]);
  });
}

// The first tab cannot apply what the second one has stored: it is of a later object, or collides with an unsent edit.
for (const [obstacle, returns] of [["later object", false], ["later object", true], ["collision", false], ["collision", true]]) {
  test(`a tab keeps the stored copy that it replaces (${obstacle}; the object ${returns ? "returns from its copy" : "is created afresh"})`, async (t) => {
    const { site, restore } = await backedUpSite(t);
    const createAfresh = (title) => site.ask("ann", (device) => device.create(URL, { title }));
    await createAfresh("first");
    const [ann, second] = [await site.tab("ann"), await site.tab("ann")];
    const [hers, seconds] = [await ann.open(URL), await second.open(URL)];
    await ann.goOffline();
    if (obstacle === "later object") {
      await restore();
      await createAfresh("later");
      await connect(second);
      await until(() => seconds.value.title === "later", "the later object");
    }
    hers.value.notes = ["offline"];
    seconds.value.notes = ["acknowledged"];
    await second.flush();
    await second.close();
    await restore();
    if (!returns) await createAfresh("last");
    const reported = [];
    hers.on("rejected", ({ edit }) => reported.push(edit));
    await connect(ann);
    await ann.flush();
    const has = (token) => ({ writes }) => JSON.stringify(writes).includes(token);
    for (const edits of [reported, await ann.rejected()])
      assert.deepEqual(edits.filter(has("acknowledged")).map(({ error }) => error.reason), ["lost"]);
    if (returns) assert.deepEqual(await ann.read(URL), { title: "first", notes: ["offline"] });
    else assert.ok(reported.some(has("offline")));
  });
}

for (const fate of ["lost", "deleted", "created offline"]) {
  for (const compacts of [false, true]) {
    test(`an outdated tab sends another tab's edit of the new object (the old one was ${fate}${compacts ? "; after a compaction" : ""})`, async (t) => {
      const { site, restore } = await backedUpSite(t);
      const ann = await site.tab("ann", { offline: fate === "created offline" });
      const hers = await ann.create(URL, { title: "old" });
      if (fate !== "created offline") await ann.goOffline();
      await ann.save();
      const second = await site.tab("ann", { offline: true });
      const seconds = await second.open(URL);
      if (fate === "lost") await restore();
      if (fate === "deleted") await site.ask("ann", (device) => device.delete(URL));
      await site.ask("ann", (device) => device.create(URL, { title: "new", notes: ["stays", "goes"] }));
      await connect(second);
      await until(() => seconds.value.title === "new", "the new object");
      await second.goOffline();
      // The old document cannot describe this removal.
      seconds.value.notes.pop();
      await second.close();
      if (compacts) await site.ask("ann", (device) => device.compact(URL));
      hers.value.title = "outdated";
      await connect(ann);
      await until(() => hers.value.title === "new", "the new object");
      await hers.flush();
      assert.deepEqual(await ann.read(URL), { title: "new", notes: ["stays"] });
      assert.match(JSON.stringify((await ann.rejected()).map(({ writes }) => writes)), /outdated/);
    });
  }
}

test("a member's waiting copy is kept with its unsent edits, if the lost object is created afresh", async (t) => {
  const { site, restore } = await backedUpSite(t);
  const share = (content) => site.ask("ann", (ann) => ann.open(URL, { initial: content, access: "members" }).then(() => ann.setMember(URL, id("bob"), "editor")));
  await share({ notes: ["first"] });
  const bob = await site.tab("bob");
  const his = await bob.open(URL);
  await restore();
  await connect(bob);
  await waits(his, 404);
  his.value.notes.push("waiting");
  await share({ notes: [] });
  await continues(his);
  assert.deepEqual([await reasonsOf(bob), his.toJSON()], [["410 lost"], { notes: [] }]);
  await bob.resume(his.rejected[0]);
  await bob.flush();
  assert.deepEqual(await bob.read(URL), { notes: ["first", "waiting"] });
});

test("the owner's copy is kept if another device wins the race to create the lost object", async (t) => {
  const { site, restore } = await backedUpSite(t);
  const ann = await site.tab("ann");
  const hers = await ann.open(URL, { initial: { ann: 100 } });
  await restore();
  const { send } = ann.requests;
  t.mock.method(ann.requests, "send", async function (request, options) {
    if (request.type === "create") await site.ask("ann", (device) => device.open(URL));
    return send.call(this, request, options);
  });
  await connect(ann);
  await until(() => hers.value.ann === undefined, "the new object");
  assert.deepEqual(hers.rejected.map(({ error, writes }) => [error.reason, writes[0].value]), [["lost", 100]]);
});

test("the copy of a deleted object is not kept if an earlier object is restored at its URL", async (t) => {
  const { site, file } = await backedUpSite(t, (ann) => ann.create(URL, { ann: 1 }));
  const ann = await site.tab("ann");
  await ann.delete(URL);
  const hers = await ann.create(URL, { ann: 2 });
  await ann.goOffline();
  await site.ask("ann", (device) => device.delete(URL));
  const { status, stderr } = await run(["restore", file, "--hub", site.env.SYNCLINE_HUB, "--only", URL, "--replace"]);
  assert.equal(status, 0, stderr);
  hers.on("rejected", () => {});
  await connect(ann);
  await until(() => hers.value.ann === 1, "the restored object");
  assert.deepEqual(hers.rejected, []);
});
