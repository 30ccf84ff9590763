// The options that take one value, the names of events, and the release that a client reports.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { ALICE, BOARD, scenario } from "./scenario.mjs";

scenario("the options of 0.7 take only the value that is the behaviour", async (hub, syncer) => {
  const fixed = { edition: 1, strictDefaults: true, strictResume: true, localFirst: true };
  await syncer(ALICE, fixed).ping();
  for (const edition of [0, 2, "1", 0.5, NaN, null, true])
    assert.throws(() => syncer(ALICE, { edition }), { code: 400, reason: "unknown_edition" });
  for (const name of ["strictDefaults", "strictResume", "localFirst"])
    assert.throws(() => syncer(ALICE, { [name]: false }), { code: 400, message: RegExp(name) });
});

scenario("only strictLists: false lets a plain list be reordered", async (hub, syncer) => {
  const cards = async (name, options) =>
    (await syncer(ALICE, options).create(name, { cards: [{ id: 1 }, { id: 2 }] })).value.cards;
  const strict = await cards("strict");
  await assert.rejects(cards("wrong", { strictLists: null }), { message: /expected a boolean/ });
  assert.throws(() => strict.reverse(), { reason: "strict_lists" });
  assert.equal((await cards("lenient", { strictLists: false })).reverse()[0].id, 2);
});

scenario("an unknown event throws, and the message names the known ones", async (hub, syncer) => {
  const alice = syncer(ALICE);
  const unknown = { code: 400, message: /unknown event "refused".* rejected/ };
  for (const emitter of [alice, await alice.create(BOARD)]) {
    assert.throws(() => emitter.on("refused", () => {}), unknown);
    await assert.rejects(async () => emitter.once("refused"), unknown);
  }
});

scenario("hello names the package's version", async (hub, syncer) => {
  const { version } = JSON.parse(readFileSync(new URL("../package.json", import.meta.url)));
  await syncer(ALICE).ping();
  assert.ok(hub.received[0].features.includes(`release=${version}`));
});

scenario("a hub before 0.7 is refused, and gets no edit", async (hub, syncer) => {
  hub.features = ["tentative", "whole"];
  const refusal = { code: 400, reason: "version", message: /upgrade the hub/ };
  await assert.rejects(syncer(ALICE).create(BOARD, { title: "Plan" }), refusal);
  assert.equal(hub.count("create"), 0);
});
