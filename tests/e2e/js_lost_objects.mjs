// Which copies create an object again that the hub has lost, and with which rights.
import assert from "node:assert/strict";
import test from "node:test";
import { until } from "./providers.mjs";
import { connect, continues, id, startSite, waits } from "./restored_hub.mjs";
import { temporaryDirectory } from "./support.mjs";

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
  his.on("refused", () => {});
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
