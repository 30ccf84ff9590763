// useObject, useValue, useList and useFileUrl with a real hub. The three frameworks share this code; js_frameworks.mjs runs the other two.
import assert from "node:assert/strict";
import { rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import test from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { WebSocket } from "ws";
import { Syncer } from "@syncline/client";
import { fileStorage } from "@syncline/client/file-storage";
import { useFileUrl, useList, useObject, useSyncStatus, useValue } from "@syncline/client/react";
import { becomes } from "../../support/until.mjs";
import { offlineSyncer } from "../support/js_support.mjs";
import { startTokenHub, tokenOf } from "../support/links_support.mjs";
import { holds, startHub, syncer, temporaryDirectory, unique } from "../support/support.mjs";

// The client's own React, which the hooks import too.
const require = createRequire(new URL("../../../clients/js/", import.meta.url));
const { createElement: h, StrictMode, useEffect, useState } = require("react");
const { act, create } = require("react-test-renderer");
const hub = await startHub();
const [alice, bob] = [syncer(hub, "alice"), syncer(hub, "bob")];
test.after(async () => {
  await Promise.all([alice.close(), bob.close()]);
  await hub.stop();
});

/** Mounts a component that shows the text which `render` returns. */
async function mount(render) {
  let root;
  await act(async () => (root = create(h(StrictMode, null, h(render)), { unstable_isConcurrent: true })));
  return {
    shows: (expected) =>
      becomes(async () => {
        if (root.toJSON() !== expected) await act(() => sleep(5));
        return root.toJSON();
      }, expected),
    unmount: () => act(async () => root.unmount()),
  };
}

const showing = (url, options) =>
  mount(() => {
    const { object, error } = useObject(alice, url, options);
    return JSON.stringify(useValue(object?.value, (value) => value && Object.keys(value).sort()) ?? error?.code ?? null);
  });

test("mounted components get the union of their selections", async () => {
  const { url } = await bob.create(unique(), { a: 1, b: 2, c: 3 }, { access: "open" });
  const first = await showing(url, { only: ["/a"] });
  await first.shows('["a"]');
  const second = await showing(url, { only: ["/b"] });
  await second.shows('["a","b"]');
  await first.shows('["a","b"]');
  const whole = await showing(url);
  await whole.shows('["a","b","c"]');
  await whole.unmount();
  await first.unmount();
  await second.shows('["b"]');
});

test("a failed open is not remembered for a later component", async () => {
  const url = unique();
  const viewer = await showing(url, { only: ["/title"] });
  await viewer.shows("404");
  await (await showing(url, { initial: { title: "Plan" } })).shows('["title"]');
  await viewer.shows('["title"]');
});

test("useValue sees a change inside XML", async () => {
  const body = { $type: "xml-fragment", children: [{ $type: "xml-element", name: "p", children: [{ $type: "xml-text", delta: [{ insert: "a" }] }] }] };
  const theirs = await bob.create(unique(), { card: { body } }, { access: "open" });
  const ours = await alice.subscribe(theirs.url);
  const pages = [
    await mount(() => String(useValue(ours.value).card.body)),
    await mount(() => String(useValue(ours.value.card, (card) => card.body))),
  ];
  theirs.data.get("card").get("body").get(0).get(0).insert(1, "b");
  await act(() => holds(ours, ({ card }) => card.body === "<p>ab</p>", "the typing"));
  for (const page of pages) await page.shows("<p>ab</p>");
});

const listing = (client, glob) =>
  mount(() => {
    const { entries, more, loading, error } = useList(client, glob, { only: ["/title"], limit: 2 });
    return loading ? "loading" : `[${entries.map(({ value }) => value.title)}]${more ? " more" : ""}${error ? ` ${error.code}` : ""}`;
  });

test("useList follows creations, changes and deletions", async () => {
  const folder = unique();
  const page = await listing(alice, `${folder}/*`);
  await page.shows("[]");
  const second = await bob.create(`${folder}/b`, { title: "Roof" });
  await bob.create(`${folder}/a`, { title: "Fence" });
  await page.shows("[Fence,Roof]");
  second.value.title = "Shed";
  await bob.create(`${folder}/c`, { title: "Pond" });
  await page.shows("[Fence,Shed] more");
  await bob.delete(`${folder}/a`);
  await page.shows("[Shed,Pond]");
  await page.unmount();
  await (await listing(alice, null)).shows("[]");
});

test("useList resizes its list when only the limit changes", async () => {
  const folder = unique();
  for (const n of [1, 2, 3]) await bob.create(`${folder}/${n}`, { n });
  let setLimit;
  let loadings = 0;
  const page = await mount(() => {
    const limit = useState(0);
    setLimit = (to) => act(async () => limit[1](to));
    const { entries, total, loading, error } = useList(alice, `${folder}/*`, { order: ["-/n"], limit: limit[0], count: true });
    if (loading) loadings++;
    return `${entries.map(({ value }) => value.n)} of ${total}${error ? ` ${error.code}` : ""}`;
  });
  await page.shows(" of null 400");
  loadings = 0;
  for (const [limit, text] of [[1, "3 of 3"], [3, "3,2,1 of 3"], [-1, "3,2,1 of 3 400"], [2, "3,2 of 3"]]) {
    await setLimit(limit);
    await page.shows(text);
  }
  assert.equal(loadings, 0);
  await page.unmount();
});

test("useList keeps its entries until those of a new search have arrived", async () => {
  const folder = unique();
  for (const title of ["Roof", "Rose", "Shed"]) await bob.create(`${folder}/${title}`, { title });
  let type;
  const shown = new Set();
  const page = await mount(() => {
    const search = useState("r");
    type = (to) => act(async () => search[1](to));
    const { entries, loading, error } = useList(alice, `${folder}/*`, { only: ["/title"], search: search[0] });
    const text = `[${entries.map(({ value }) => value.title)}]${loading ? " loading" : ""}${error ? ` ${error.code}` : ""}`;
    shown.add(text);
    return text;
  });
  await page.shows("[Roof,Rose]");
  shown.clear();
  await type("sh");
  await page.shows("[Shed]");
  assert.deepEqual([...shown].filter((text) => text !== "[Roof,Rose]"), ["[Roof,Rose] loading", "[Shed]"]);
  for (const search of ["r", "ro", "roo"]) await type(search);
  await page.shows("[Roof]");
  await type("x".repeat(2000));
  await page.shows("[] 400");
  await type("ros");
  await page.shows("[Rose]");
  await page.unmount();
});

test("a hook follows an argument that changes with no change of the component's props or state", async (t) => {
  const folder = unique();
  await bob.create(`${folder}/a`, { title: "Roof" });
  let url = `${folder}/missing`;
  let glob = `${folder}/missing/*`;
  // The effects run before the hub answers, and its answer causes the next render.
  const object = await mount(() => {
    const { object } = useObject(alice, url);
    useEffect(() => void (url = `${folder}/a`), []);
    return String(object?.value.title);
  });
  t.after(() => object.unmount());
  await object.shows("Roof");
  const list = await mount(() => {
    const { entries } = useList(alice, glob, { only: ["/title"] });
    useEffect(() => void (glob = `${folder}/*`), []);
    return `[${entries.map(({ value }) => value.title)}]`;
  });
  t.after(() => list.unmount());
  await list.shows("[Roof]");
});

test("with a storage, useList shows its last page after an offline start, and then catches up", async (t) => {
  let away = await startHub();
  const path = join(temporaryDirectory(), "carol.db");
  const start = () => new Syncer({ url: away.url, identity: "hyperty://example.org/carol", WebSocket, storage: fileStorage(path) });
  let carol = start();
  t.after(() => Promise.all([carol.close(), away.stop()]));
  const { url } = await carol.create("comm://example.org/boards/a", { title: "Fence" });
  await (await listing(carol, "**")).shows("[Fence]");
  await carol.close();
  await away.stop();

  carol = start();
  const page = await listing(carol, "**");
  await page.shows("[Fence] 503");
  away = await startHub({ port: away.port, data: away.data });
  carol.reconnect();
  await page.shows("[Fence]");
  await carol.delete(url);
  await page.shows("[]");
});

test("useSyncStatus shows an unsent write", async (t) => {
  const carol = offlineSyncer(hub, "carol");
  t.after(() => carol.close());
  await carol.goOnline();
  const object = await carol.create(unique(), {});
  const page = await mount(() => JSON.stringify(useSyncStatus(carol)));
  await carol.goOffline();
  await act(async () => (object.value.title = "Roof"));
  await page.shows('{"unsent":1,"rejected":0}');
  await act(() => carol.goOnline());
  await page.shows('{"unsent":0,"rejected":0}');
  await page.unmount();
});

test("a storage keeps the pages of 32 lists", async () => {
  const storage = fileStorage(join(temporaryDirectory(), "dave.db"));
  const dave = new Syncer({ url: hub.url, identity: "hyperty://example.org/dave", WebSocket, storage });
  for (let count = 0; count < 40; count++) (await dave.watchList(`${unique()}/*`)).close();
  await dave.save();
  const { size } = await storage.read("syncline://storage/stored-lists");
  await dave.close();
  assert.equal(size, 32);
});

test("useFileUrl keeps its link offline, replaces it after a restart without its secret, and drops it at a kick", async (t) => {
  let away = await startHub();
  const [owner, guest] = [syncer(away, "alice"), syncer(away, "bob")];
  t.after(() => Promise.all([owner.close(), guest.close(), away.stop()]));
  const hers = await owner.create(unique());
  const [photo, his] = [await hers.upload(Buffer.from("photo")), await guest.subscribe(hers.url)];
  let link;
  const page = await mount(() => {
    const { url, error } = useFileUrl(his, { ...photo });
    const text = !url ? "none" : url === (link?.first ?? url) ? "first" : "another";
    link = { first: link?.first ?? url, url };
    return error?.code === 403 ? `${text} 403` : text;
  });
  await page.shows("first");
  await away.stop();
  await page.shows("first");
  rmSync(join(away.data, "links.key"));
  away = await startHub({ port: away.port, data: away.data });
  for (const client of [owner, guest]) client.reconnect();
  await page.shows("another");
  assert.deepEqual([(await fetch(link.first)).status, await (await fetch(link.url)).text()], [401, "photo"]);
  await owner.kick(hers.url, guest.identity);
  await page.shows("none 403");
  await page.unmount();
});

test("useFileUrl that mounts offline gets its link when the hub returns", async (t) => {
  let away = await startHub();
  const owner = syncer(away, "alice");
  t.after(() => Promise.all([owner.close(), away.stop()]));
  const board = await owner.create(unique());
  const photo = await board.upload(Buffer.from("photo"));
  await Promise.all([owner.once("state"), away.stop()]);
  const page = await mount(() => {
    const { url, error } = useFileUrl(board, photo);
    return error?.reason ?? (url && "linked");
  });
  await page.shows("offline");
  away = await startHub({ port: away.port, data: away.data });
  await page.shows("linked");
  await page.unmount();
});

test("useFileUrl renews a link that ends with a short token", async (t) => {
  const tokenHub = await startTokenHub(t);
  const board = await tokenHub.connect(tokenOf("ann")).create(unique());
  const photo = await board.upload(Buffer.from("photo"));
  const copy = await tokenHub.connect(() => tokenOf("ann", {}, 5)).subscribe(board.url);
  const links = new Set([undefined]);
  const page = await mount(() => (links.add(useFileUrl(copy, photo).url).size > 2 ? "renewed" : "waiting"));
  await page.shows("renewed");
  await page.unmount();
});

for (const kind of ["with", "without"]) {
  test(`useFileUrl follows links.secret ${kind} tokens, and only clients with ended links reconnect`, async (t) => {
    const path = join(temporaryDirectory(), "hub.json");
    writeFileSync(path, "{}");
    const own = kind === "with" ? await startTokenHub(t) : await startHub({ more: ["--config", path] });
    if (kind === "without") t.after(() => own.stop());
    own.reload ??= (settings) => {
      const from = own.stderr.length;
      writeFileSync(path, JSON.stringify(settings));
      own.child.kill("SIGHUP");
      return own.until(({ stderr }) => stderr.includes("configuration reloaded", from), "the reload");
    };
    let restarts = 0;
    class Counted extends WebSocket {
      constructor(...given) {
        super(...given);
        this.on("close", (code) => (restarts += code === 1012));
      }
    }
    const login = kind === "with" ? { token: tokenOf("ann") } : { identity: alice.identity };
    const [viewer, other] = [1, 2].map(() => new Syncer({ url: own.url, WebSocket: Counted, ...login }));
    t.after(() => Promise.all([viewer.close(), other.close()]));
    const board = await other.create(unique());
    const [photo, copy] = [await board.upload(Buffer.from("photo")), await viewer.subscribe(board.url)];
    let link, before;
    const page = await mount(() => {
      link = useFileUrl(copy, photo, { name: "a=b&c" }).url;
      return link && link !== before ? `after ${before}` : "waiting";
    });
    await page.shows("after undefined");
    for (const settings of [{ links: { secret: "s".repeat(32) } }, {}]) {
      before = link;
      await own.reload(settings);
      await page.shows(`after ${before}`);
      assert.deepEqual([(await fetch(before)).status, await (await fetch(link)).text()], [401, "photo"]);
      await own.reload(settings);
      await Promise.all([board.download(photo), copy.download(photo)]);
    }
    assert.equal(restarts, 2);
    await page.unmount();
  });
}
