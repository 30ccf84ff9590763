// The inspector of one hub of a cluster shows and edits an object that another hub owns.
import assert from "node:assert/strict";
import test from "node:test";
import { rest, startBrowser, who } from "../support/inspector_support.mjs";
import { NatsServer, ready, startMember } from "../support/nats.mjs";
import { syncer } from "../support/support.mjs";

const nats = await new NatsServer().start();
const hubs = [await startMember(nats.url), await startMember(nats.url)];
await ready(...hubs);
const open = await startBrowser();
test.after(async () => {
  await Promise.all(hubs.map((hub) => hub.stop()));
  await nats.kill();
});

test("objects, changes, subscribers and rules are the same on every hub", async (t) => {
  const alice = syncer(hubs[0], "alice");
  t.after(() => alice.close());
  const board = await alice.create("board", { title: "Plan" });
  const owned = await Promise.all(hubs.map((hub) => hub.metric("cluster_objects_owned")));
  const other = hubs[owned.indexOf(0)];

  const view = await open(t, other);
  await view.page.locator(".chart", { hasText: /Hubs in the cluster2/ }).waitFor();
  await view.objects.click();
  await view.row('"Plan"').waitFor();
  board.value.title = "Plan B";
  await view.changes.filter({ hasText: /example.org\/alice.*"Plan B"/ }).waitFor();

  await view.tab("Subscribers");
  await view.sees("2 subscribers");
  await view.page.getByRole("button", { name: "Act as example.org/alice" }).click();
  await view.page.getByRole("row", { name: /example.org\/alice Syncer/ }).first().waitFor();
  await view.tab("Access");
  await view.page.getByLabel("Identity").fill(who("bob"));
  await view.press("Enter");
  await view.page.getByRole("row", { name: "delete deny no rule allows it" }).waitFor();
  await view.tab("Data");
  await view.edit("title", '"Plan C"');
  await view.saved();
  assert.equal(await rest(hubs[0]).ok("GET", "board", "data/title"), "Plan C");
});
