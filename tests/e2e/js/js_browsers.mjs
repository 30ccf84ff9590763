// The client in Firefox and WebKit, for `make soak`. `tools/setup.sh browsers` installs them.
/* global syncline, syncer, object, field, other */
import assert from "node:assert/strict";
import test from "node:test";
import { until } from "../../support/until.mjs";
import { servePage } from "../support/client_page.mjs";
import { holds, startHub, syncer as connect } from "../support/support.mjs";
import { launchFirefox, launchWebKit } from "../support/webdriver.mjs";

const server = await servePage();
test.after(() => server.close());

async function openBoard(url) {
  window.syncer = new syncline.Syncer({ url, identity: "hyperty://example.org/alice", storage: syncline.indexedDbStorage() });
  window.object = await syncer.open("board", { initial: { title: "plan", steps: [] }, access: "open" });
  document.body.innerHTML = '<input id="field"><input id="other">';
  syncline.bindInput(field, object.value, "title");
  field.focus();
  field.setSelectionRange(0, 0);
  return object.toJSON();
}

for (const [name, launch] of Object.entries({ Firefox: launchFirefox, WebKit: launchWebKit })) {
  test(`${name} shares an object, keeps offline edits across a reload, and merges them`, async (t) => {
    const page = await launch(t);
    t.diagnostic(`${name} ${page.version}`);
    let hub = await startHub();
    const bob = connect(hub, "bob");
    t.after(() => bob.close().then(() => hub.stop()));
    const load = async () => {
      await page.goto(`http://127.0.0.1:${server.address().port}/`);
      await until(() => page.run(() => "syncline" in window), "the client");
      return page.run(openBoard, hub.url);
    };
    const shows = (title) => until(async () => (await page.run(() => field.value)) === title, `the title "${title}"`);

    await load();
    await page.type("go");
    await shows("goplan");
    await page.run(() => object.flush());
    const board = await bob.subscribe("board");
    board.value.title = "a goplan";
    await shows("a goplan");
    await page.type("od ");
    await holds(board, () => board.value.title === "a good plan", "the typing at the moved caret");

    await hub.stop();
    await page.type("new ");
    await shows("a good new plan");
    await page.run(() => (object.value.steps.push({ id: "saw" }), syncer.save()));
    assert.deepEqual(await load(), { title: "a good new plan", steps: [{ id: "saw" }] });
    board.value.steps.push({ id: "sand" });
    board.value.title += " 😀";

    await page.run(() => other.focus());
    hub = await startHub({ data: hub.data, port: hub.port });
    bob.reconnect();
    await page.run(() => (syncer.reconnect(), object.flush()));
    await shows("a good new plan 😀");
    const stored = await bob.read("board", "");
    assert.deepEqual(stored.steps.map(({ id }) => id).sort(), ["sand", "saw"]);
    assert.deepEqual(await page.run(() => [object.toJSON(), object.rejected, document.activeElement.id]), [stored, [], "other"]);
  });
}
