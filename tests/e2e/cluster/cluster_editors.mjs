// Importing documents and editing them from outside, through different hubs of a cluster.
import assert from "node:assert/strict";
import test from "node:test";
import { fileURLToPath } from "node:url";
import { NatsServer, ready, startMember } from "../support/nats.mjs";
import { asking } from "../support/support.mjs";

const FIXTURE = fileURLToPath(new URL("../fixtures/hocuspocus.sqlite", import.meta.url));

test("each hub imports, reads and writes the documents that any hub owns", async (t) => {
  const nats = await new NatsServer().start();
  const hubs = await Promise.all([startMember(nats.url), startMember(nats.url)]);
  t.after(async () => {
    await Promise.all(hubs.map((hub) => hub.stop()));
    await nats.kill();
  });
  await ready(...hubs);
  const [first, second] = hubs.map(asking);
  const args = ["import", "--from", "hocuspocus-sqlite", FIXTURE];
  assert.match(await first.ok(args), / 5 created/);
  assert.match(await second.ok(args), / 5 unchanged/);

  for (const [writer, reader] of [hubs, [...hubs].reverse()]) {
    const plan = await asking(writer).json(["get", "docs/plan", "--as", "prosemirror"]);
    plan.content[0].content[0].text += " &";
    await asking(writer).ok(["set", "docs/plan", "--as", "prosemirror", JSON.stringify(plan)]);
    const xml = await (await reader.fetch("/api/v1/objects/docs%2Fplan/data?as=xml")).text();
    const title = plan.content[0].content[0].text.replaceAll("&", "&amp;");
    assert.equal(xml, `<heading level="2">${title}</heading><paragraph>Ship it on <italic>Friday</italic>.</paragraph>`);
  }
});
