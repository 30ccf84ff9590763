// Large documents of several authors, opened by real y-prosemirror editors. The binding deletes
// every node that breaks its schema, so a visitor who saw half a transaction would destroy content.
import { window } from "../../editors/dom.mjs";
import assert from "node:assert/strict";
import test from "node:test";
import * as Y from "yjs";
import { ProseMirror } from "../../editors/prosemirror.mjs";
import { until } from "../../support/until.mjs";
import { hocuspocus, slowLink, yWebsocket } from "../support/providers.mjs";
import { asking, startHub } from "../support/support.mjs";

const PATIENCE = 120_000;
const hub = await startHub();
const { ok } = asking(hub);

test.after(async () => {
  await hub.stop();
  window.close();
});

function element(name, children = [], attributes = {}) {
  const made = new Y.XmlElement(name);
  for (const [key, value] of Object.entries(attributes)) made.setAttribute(key, value);
  made.insert(0, children);
  return made;
}

/** Quotes and images, each invalid without its content. Three authors take turns, and revise. */
function documentOf(bytes) {
  const doc = new Y.Doc();
  const fragment = doc.getXmlFragment("prosemirror");
  const blocks = 120;
  const filler = "x".repeat(bytes / blocks / 2);
  for (let i = 0; i < blocks; ++i) {
    doc.clientID = [7, 3_000_000_000, 1234][i % 3];
    doc.transact(() => {
      const image = element("image", [], { src: `data:,${i}${filler}` });
      const quote = element("blockquote", [element("paragraph", [new Y.XmlText(`${i}${filler}`)])]);
      fragment.insert(i % 2 === 0 ? 0 : fragment.length, [quote, element("paragraph", [image])]);
      if (i % 10 === 9) fragment.get(1).get(0).setAttribute("src", `data:,revised${filler}`);
    });
  }
  return doc;
}

/** Binds an editor to an empty document, and records each change: "remote", or "local" for its own. */
function visit(t, connect) {
  const doc = new Y.Doc();
  const editor = new ProseMirror(doc);
  t.after(() => editor.destroy());
  const changes = [];
  doc.on("update", (_update, _origin, _doc, { local }) => changes.push(local ? "local" : "remote"));
  return { provider: connect(doc), doc, editor, changes };
}

async function expectWhole(visitor, original) {
  await until(() => visitor.provider.synced && visitor.changes.length > 0, "the document", PATIENCE);
  assert.deepEqual(visitor.changes, ["remote"]);
  assert.equal(visitor.doc.store.pendingStructs, null);
  assert.equal(visitor.editor.view.state.doc.childCount, 240);
  const xml = (doc) => doc.getXmlFragment("prosemirror").toString();
  assert.ok(xml(visitor.doc) === xml(original), "the visitor has the authors' content");
}

/** Holds back the hub's probe for long enough that the state follows in pieces. */
const slowStart = (bytes, link) => {
  if (link.slowed || link.passed + bytes < 20_000) return 0;
  link.slowed = true;
  return 1500;
};

/** Counts the messages with content that a y-websocket provider gets. */
function countPieces(provider) {
  const count = { pieces: 0 };
  const handle = provider.messageHandlers[0];
  provider.messageHandlers[0] = (encoder, decoder, ...rest) => {
    if (decoder.arr.length > 1000) ++count.pieces;
    handle(encoder, decoder, ...rest);
  };
  return count;
}

for (const megabytes of new Set([1, Number(process.env.SYNCLINE_DOCUMENT_MEGABYTES ?? 1)])) {
  const room = `report-${megabytes}`;
  const original = documentOf(megabytes * 1_200_000);

  test(`${megabytes} MB: an editor that is open during the import sees it whole`, async (t) => {
    const visitor = visit(t, (doc) => yWebsocket(t, hub.url, room, { doc }));
    await until(() => visitor.provider.synced, "the empty room");
    await ok(["import", room, "-", "--access", "open"], Y.encodeStateAsUpdate(original));
    await expectWhole(visitor, original);
  });

  for (const provider of [yWebsocket, hocuspocus]) {
    test(`${megabytes} MB: a visitor joins with ${provider.name}`, async (t) => {
      await expectWhole(visit(t, (doc) => provider(t, hub.url, room, { doc })), original);
    });
  }

  test(`${megabytes} MB: a slow link gets pieces that apply as one`, async (t) => {
    const url = await slowLink(t, hub, slowStart);
    const visitor = visit(t, (doc) => yWebsocket(t, url, room, { doc }));
    const count = countPieces(visitor.provider);
    await expectWhole(visitor, original);
    assert.ok(count.pieces > 1);
  });
}

test("a transfer that breaks between two pieces leaves no trace", async (t) => {
  let broken = false;
  let visitor = undefined;
  const url = await slowLink(t, hub, (bytes, link) => {
    if (!broken && visitor.doc.store.pendingStructs !== null) {
      broken = true;
      link.cut();
    }
    return broken ? 0 : slowStart(bytes, link) + bytes / 1000;
  });
  visitor = visit(t, (doc) => hocuspocus(t, url, "report-1", { doc, delay: 50, minDelay: 50 }));
  await expectWhole(visitor, documentOf(1_200_000));
  assert.ok(broken);
});
