// Conversions that would exhaust or stall a hub, and the warnings of a Markdown write in each client.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import test from "node:test";
import * as Y from "yjs";
import { writeTemporary } from "../support/identity_provider.mjs";
import { run, startHub, syncer } from "../support/support.mjs";

async function hubWithPage(t, more = []) {
  const hub = await startHub({ more: ["--threads", "1", ...more] });
  t.after(async () => assert.equal((await hub.stop()).status, 0, hub.stderr));
  hub.rest = (method, path, body) => fetch(`http://127.0.0.1:${hub.port}/api/v1/objects${path}`, { method, body });
  for (const url of ["page", "other"]) await hub.rest("POST", "", JSON.stringify({ url, access: "open" }));
  return hub;
}

test("a hub with 1 GiB of memory answers 413 and goes on", async (t) => {
  const hub = await hubWithPage(t);
  execFileSync("prlimit", ["--pid", String(hub.child.pid), "--core=0", `--data=${2 ** 30}`]);
  for (const [as, body] of [
    ["markdown", `[i]: data:image/png;base64,${"A".repeat(100_000)}\n\n${"![i] ".repeat(20_000)}`],
    ["markdown", "a\n\n".repeat(500_000)],
    ["xml", "<a/>".repeat(1_000_000)],
    ["prosemirror", JSON.stringify({ type: "doc", content: Array(490_000).fill({ type: "p" }) })],
  ]) {
    const response = await hub.rest("PUT", `/page/data?as=${as}`, body);
    assert.deepEqual([response.status, (await response.json()).error.reason], [413, "conversion_too_large"], as);
  }

  const doc = new Y.Doc();
  const text = new Y.XmlText("a".repeat(20_000));
  doc.getXmlFragment("default").push([text]);
  doc.transact(() => {
    text.format(0, 20_000, { link: { href: "a".repeat(200_000) } });
    for (let at = 19_998; at > 0; at -= 2) text.format(at, 1, { bold: {} });
  });
  assert.ok((await hub.rest("POST", "/page/update", Y.encodeStateAsUpdate(doc))).ok);
  for (const query of ["root=default", "as=xml", "as=markdown", "as=html", "as=prosemirror"])
    assert.equal((await hub.rest("GET", `/page/data?${query}`)).status, 413, query);

  const client = syncer(hub, "ann");
  t.after(() => client.close());
  await assert.rejects(client.edit("yjs://local/other", [{ op: "set", pointer: "/a", value: Array(4_100_000).fill(null) }]), { code: 413 });
  await client.edit("yjs://local/other", [{ op: "set", pointer: "/a", value: 1 }]);
});

test("a slow conversion delays no other object", async (t) => {
  const hub = await hubWithPage(t);
  const slow = hub.rest("PUT", "/page/data?as=markdown", `${"- ".repeat(80_000)}item${"\n".repeat(80_000)}`);
  let answered = false;
  let others = 0;
  slow.then(() => (answered = true));
  for (; !answered; ++others) assert.equal((await hub.rest("PUT", "/other/data?as=markdown", `# ~~${others}~~`)).status, 204);
  assert.equal((await slow).status, 413);
  assert.ok(others > 2, `${others} writes were answered meanwhile`);
});

test("the limit can be configured, and covers plain JSON", async (t) => {
  const hub = await hubWithPage(t, ["--config", writeTemporary({ limits: { conversion_bytes: 1 << 20 } })]);
  assert.equal((await hub.rest("PUT", "/page/data/list", JSON.stringify(Array(20_000).fill(0)))).status, 204);
  assert.equal((await hub.rest("GET", "/page/data")).status, 413);
  assert.equal((await hub.rest("GET", "/page/data/list/7")).status, 200);
  assert.equal((await hub.rest("DELETE", "/page/data/list")).status, 204);
});

test("REST, the command and JavaScript state an editor and get its warnings", async (t) => {
  const hub = await hubWithPage(t);
  const markdown = "*Ünï* ![a](a.png)\n";
  const response = await hub.rest("PUT", "/page/data?as=markdown&editor=tiptap", markdown);
  assert.match(response.headers.get("warning"), /^299 - "the editor has no images/);
  assert.equal((await hub.rest("PUT", "/page/data?as=markdown&editor=word", markdown)).status, 400);
  assert.equal((await hub.rest("GET", "/page/data?editor=tiptap")).status, 400);

  const description = { marks: { italic: "i", link: true } };
  const set = await run(["set", "other", "--as", "markdown", "--editor", writeTemporary(description), markdown], hub.env);
  assert.match(set.stderr, /warning: yjs:\/\/local\/other: the editor has no images/);

  const client = syncer(hub, "ann");
  t.after(() => client.close());
  t.mock.method(console, "warn", () => {});
  const options = { as: "markdown", editor: description };
  assert.equal(await client.read("yjs://local/other", "", options), "*Ünï* [a](a.png)\n");
  const { warnings } = await client.edit("yjs://local/other", [{ op: "set", pointer: "", value: "**b**" }], options);
  assert.deepEqual(warnings, ['the editor has no mark bold, so it was left out: "b"']);
  assert.equal(console.warn.mock.callCount(), 1);
});
