// React DOM with a real hub: server rendering, the provider, unmounted and hidden components, and useWrite.
import "fake-indexeddb/auto";
import assert from "node:assert/strict";
import test from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { indexedDbStorage, replace, Tree } from "@syncline/client";
import { WebSocket } from "ws";
import * as Y from "yjs";
import { becomes } from "../../support/until.mjs";
import { denying } from "../support/js_support.mjs";
import { startTokenHub, tokenOf } from "../support/links_support.mjs";
import { guideComponent, hooks, mount, React, renderToString } from "../support/react_support.mjs";
import { holds, startHub, syncer, unique } from "../support/support.mjs";

const { Activity, createElement: h, memo, Suspense, useEffect, useState } = React;
const { SyncerProvider, useChildren, useConnectionState, useInput, useList, useNodeValue, useObject, usePresence, useSyncer, useValue, useWrite } = hooks;
/** A grace period that outlasts the tests. */
const LONG = 3_600_000;

const hub = await startHub();
const [alice, bob] = [syncer(hub, "alice"), syncer(hub, "bob")];
const complaints = [];
console.error = (...words) => complaints.push(words.join(" "));
test.afterEach(() => assert.deepEqual(complaints.splice(0), []));
test.after(() => Promise.all([alice.close(), bob.close(), hub.stop()]));

/** The connections of all providers. */
const sockets = [];
globalThis.WebSocket = class extends WebSocket {
  constructor(...given) {
    super(...given);
    sockets.push(this);
  }
};
// The variables that the guide assumes.
Object.assign(globalThis, { syncer: alice, url: hub.url, identity: alice.identity });

const newBoard = () => bob.create(unique(), { title: "Plan", card: { n: 0 } }, { access: "open" });
const others = ({ awareness }) => [...awareness.getStates()].filter(([id]) => id !== awareness.clientID).map(([, state]) => JSON.stringify(state)).join();
/** Lets a grace period of 0 end. */
const pause = () => sleep(20).then(() => alice.ping());

/** Shows a title, and leaves the results of its hooks in `seen`. */
function Title({ client = alice, url, options, seen = {} }) {
  const { object, error } = useObject(client, url, options);
  Object.assign(seen, { client, object, write: useWrite(object?.value) });
  const title = useValue(object?.value)?.title;
  return error?.code ?? title ?? "Loading";
}
const Provided = (props) => h(Title, { client: useSyncer(), options: { gracePeriod: 0 }, ...props });

async function opened(t, options) {
  const [theirs, seen] = [await newBoard(), {}];
  const page = mount(t, h(Title, { url: theirs.url, options, seen }));
  await page.shows("Plan");
  return { theirs, page, ...seen };
}

test("the guide's provider connects on no server, and once after hydration", async (t) => {
  const App = await guideComponent("App");
  for (let request = 0; request < 30; request++) assert.equal(renderToString(h(App)), "<p>connecting</p>");
  await pause();
  assert.equal(sockets.length, 0);
  const page = mount(t, h(App), renderToString(h(App)));
  await page.shows("connected");
  page.render(null);
  await becomes(() => sockets[0].readyState, WebSocket.CLOSED);
  assert.equal(sockets.length, 1);
});

test("the guide's input hydrates, shares its writes and shows those of others", async (t) => {
  const theirs = await bob.create("board", { title: "Roof" }, { access: "open" });
  const element = h(await guideComponent("Title"));
  assert.equal(renderToString(element), "<p>Loading</p>");
  const { container } = mount(t, element, renderToString(element));
  await becomes(() => container.firstChild.value, "Roof");
  // React ignores a value that is assigned through the element's own setter.
  Reflect.set(window.HTMLInputElement.prototype, "value", "Shed", container.firstChild);
  container.firstChild.dispatchEvent(new window.Event("input", { bubbles: true }));
  await holds(theirs, ({ title }) => title === "Shed", "the typing");
  theirs.value.title = "Pond";
  await becomes(() => container.firstChild.value, "Pond");
});

test("hooks are loading without a syncer, and misuse gets a clear error", () => {
  const seen = {};
  assert.equal(renderToString(h(() => String(useList(null, "**").loading))), "true");
  assert.equal(renderToString(h(Title, { client: null, url: "board", seen })), "Loading");
  assert.throws(() => seen.write(() => {}), /without a view/);
  assert.throws(() => renderToString(h(() => useWrite({}))), /expects a view/);
  assert.throws(() => renderToString(h(Provided)), /needs a <SyncerProvider>/);
  for (const gracePeriod of [-1, NaN, Infinity, "5"]) assert.throws(() => renderToString(h(Title, { url: "board", options: { gracePeriod } })), /invalid option "gracePeriod"/);
});

test("a provider has one syncer for each user, and lets the previous one finish", async (t) => {
  const [theirs, seen, before] = [await newBoard(), {}, sockets.length];
  const app = (name) => h(SyncerProvider, { url: hub.url, identity: `hyperty://example.org/${name}`, storage: indexedDbStorage("users") }, h(Provided, { url: theirs.url, seen }));
  const page = mount(t, app("carol"));
  await page.shows("Plan");
  const { client, object } = seen;
  page.render(app("carol"));
  const upload = object.upload(new Uint8Array(600_000));
  page.render(app("dave"));
  assert.equal(page.container.textContent, "Loading");
  object.value.title = (await upload).size;
  await page.shows("600000");
  await becomes(() => client.state, "closed");
  assert.deepEqual([seen.client.identity, sockets.length - before], ["hyperty://example.org/dave", 2]);
});

test("a provider asks the latest token function, but not for the previous user's offline edits", async (t) => {
  const own = await startTokenHub(t);
  const [theirs, seen] = [await own.connect(tokenOf("owner")).create(unique(), { title: "Plan" }, { access: "open" }), {}];
  let [user, asked] = ["ann", 0];
  const app = (version) => h(SyncerProvider, { key: user, url: own.url, token: () => ((asked = version), tokenOf(user)) }, h(Provided, { url: theirs.url, seen }));
  const page = mount(t, app(1));
  await page.shows("Plan");
  const [{ client, object }, { identity }] = [seen, seen.client];
  page.render(app(2));
  sockets.at(-1).terminate();
  await becomes(() => `${asked} ${client.state}`, "2 connected");

  const changed = theirs.once("changed");
  sockets.at(-1).terminate();
  object.value.title = "Ann's";
  user = "ben";
  page.render(app(3));
  await page.shows("Ann's");
  assert.equal((await changed)[0].by, identity);
  await becomes(() => client.state, "closed");
});

test("a debounced write arrives after the unmount", async (t) => {
  const { theirs, page, write } = await opened(t);
  page.render(null);
  await sleep(100);
  write((board) => (board.title = "late"));
  await holds(theirs, ({ title }) => title === "late", "the write");
});

test("a late write finds its path, although the next component selects another", async (t) => {
  const { theirs, page, object } = await opened(t, { only: ["/card", "/title"], gracePeriod: LONG });
  const { card } = object.value;
  page.render(h(Title, { url: theirs.url, options: { only: ["/title"] } }));
  await pause();
  card.n = 1;
  await holds(theirs, (board) => board.card.n === 1, "the write");
});

test("without a gracePeriod, a copy has the paths of the mounted components", async (t) => {
  const [{ url }, seen] = [await newBoard(), {}];
  const app = (...paths) => paths.map((path, key) => h(Title, { key, url, options: { only: [path] }, seen }));
  const page = mount(t, app("/title", "/card"));
  const keys = () => Object.keys(seen.object?.value ?? {}).sort().join();
  await becomes(keys, "card,title");
  // The default grace period would end by itself, so the check is what the hub is asked for.
  const subscribe = t.mock.method(alice.holds, "use");
  for (const [path, key] of [["/title", "title"], ["/card", "card"]]) {
    page.render(app(path));
    await pause();
    assert.deepEqual(subscribe.mock.calls.at(-1)?.arguments[1].only, [path]);
    await becomes(keys, key);
  }
  page.render(null);
  await pause();
  assert.deepEqual([seen.object.ended, keys()], [null, "card"]);
});

test("a grace period does not push a selection over the limit of paths", async (t) => {
  const paths = (prefix) => ["/title", ...Array.from({ length: 600 }, (_, at) => `/${prefix}${at}`)];
  const { theirs, page } = await opened(t, { only: paths("a"), gracePeriod: LONG });
  page.render(h(Title, { url: theirs.url, options: { only: paths("b") } }));
  await page.shows("Plan");
});

test("gracePeriod alone creates no object", (t) => mount(t, h(Title, { url: unique(), options: { gracePeriod: 0 } })).shows("404"));

// Each lasts until `gate` resolves.
const WORK = {
  "an upload": (object, gate) => object.upload(Object.assign(new Blob(["a"]), { slice: () => ({ arrayBuffer: () => gate.then(() => new ArrayBuffer(1)) }) })),
  "an update": (object, gate) => object.update("/card/n", (n) => gate.then(() => n + 1)),
  "a method call": (object) => alice.execute(object.url, "wait"),
};
for (const [name, start] of Object.entries(WORK)) {
  test(`an object stays open during ${name}, and then closes`, async (t) => {
    const { theirs, page, object } = await opened(t, { gracePeriod: 0 });
    let finish;
    const gate = new Promise((resolve) => (finish = resolve));
    theirs.handle("execute:wait", () => gate);
    await bob.describe(theirs.url);
    const work = start(object, gate);
    page.render(null);
    await pause();
    finish(null);
    await work;
    object.value.title = "done";
    await holds(theirs, ({ title }) => title === "done", "the write");
    await becomes(() => object.ended?.reason, "unsubscribed");
  });
}

test("presence ends at the unmount, and a component that returns has the copy at once", async (t) => {
  const { theirs, page, object } = await opened(t, { gracePeriod: LONG });
  object.awareness.setLocalStateField("cursor", 1);
  await becomes(() => others(theirs), '{"cursor":1}');
  page.render(null);
  await becomes(() => others(theirs), "");
  page.render(h(Title, { url: theirs.url }));
  assert.equal(page.container.textContent, "Plan");
  object.awareness.setLocalStateField("name", "A");
  await becomes(() => others(theirs), '{"name":"A"}');
});

for (const doc of [undefined, new Y.Doc()]) {
  test(`a program keeps what it opens during the grace period${doc ? ", with its own document" : ""}`, async (t) => {
    const { theirs, page } = await opened(t, { gracePeriod: 10 });
    page.render(null);
    await Promise.resolve();
    const object = await alice.subscribe(theirs.url, { doc });
    await pause();
    assert.equal(object.ended, null);
  });
}

test("an unmount in a suspended tree closes the object", async (t) => {
  const [{ url }, seen] = [await newBoard(), {}];
  const Never = React.lazy(() => new Promise(() => {}));
  const app = (sibling) => h(Suspense, { fallback: "Suspended" }, h(Title, { url, options: { gracePeriod: 0 }, seen }), sibling);
  const page = mount(t, app(null));
  await page.shows("Plan");
  page.render(app(h(Never)));
  await page.shows("Suspended");
  page.render(null);
  await becomes(() => seen.object.ended?.reason, "unsubscribed");
});

if (Activity) {
  test("a hidden Activity keeps its state, ends its presence, and can write when it is shown", async (t) => {
    const [theirs, seen] = [await newBoard(), {}];
    const Heading = memo(({ object }) => useValue(object.value, ({ title }) => title));
    function Editor({ object }) {
      const [draft, setDraft] = useState("");
      const write = useWrite(object.value.card);
      Object.assign(seen, { object, setDraft, client: useSyncer() });
      usePresence(object, { name: "A" });
      useEffect(() => void write((card) => (card.isSeen = true)), [write]);
      return h("p", null, h(Heading, { object }), draft);
    }
    function Page() {
      const { object } = useObject(useSyncer(), theirs.url, { gracePeriod: 0 });
      return object && h(Editor, { object });
    }
    const content = h(SyncerProvider, { url: hub.url, identity: alice.identity }, h(Page));
    const page = mount(t, h(Activity, { mode: "visible" }, content));
    await page.shows("Plan");
    seen.setDraft(", draft");
    await holds(theirs, ({ card }) => card.isSeen, "the effect's write");
    await becomes(() => others(theirs), '{"name":"A"}');

    page.render(h(Activity, { mode: "hidden" }, content));
    await becomes(() => others(theirs), "");
    await pause();
    Object.assign(theirs.value, { card: { isSeen: false }, title: "Shed" });
    await holds(seen.object, ({ title }) => title === "Shed", "the change");
    page.render(h(Activity, { mode: "visible" }, content));
    await page.shows("Shed, draft");
    await holds(theirs, ({ card }) => card.isSeen, "the effect's second write");
    await becomes(() => others(theirs), '{"name":"A"}');

    page.render(h(Activity, { mode: "hidden" }, content));
    page.render(null);
    await becomes(() => seen.client.state, "closed");
  });

  test("a component that is shown again catches up, although its props are the same", async (t) => {
    const client = syncer(hub, "erin");
    const Status = memo(() => h("p", null, useConnectionState(client)));
    const app = (mode, version) => h(Activity, { mode }, h(Status, { version }));
    const page = mount(t, app("visible", 1));
    await page.shows("connected");
    page.render(app("visible", 2));
    page.render(app("hidden", 2));
    await client.close();
    page.render(app("visible", 2));
    await page.shows("closed");
  });

  test("a component that mounts hidden keeps the object that it has rendered", async (t) => {
    const { theirs, page, object } = await opened(t, { gracePeriod: 0 });
    const hidden = mount(t, h(Activity, { mode: "hidden" }, h("p", null, h(Title, { url: theirs.url, options: { gracePeriod: 0 } }))));
    await hidden.shows("Plan");
    page.render(null);
    await pause();
    assert.equal(object.ended, null);
    await bob.delete(theirs.url);
    await becomes(() => object.ended?.code, 410);
    hidden.render(h(Activity, { mode: "visible" }, h("p", null, h(Title, { url: theirs.url }))));
    await hidden.shows("410");
  });
}

test("useWrite makes one transaction, returns its result, and follows a replaced view", async (t) => {
  const object = await alice.create(unique(), { card: { a: 0, b: 0 } });
  const { card } = object.value;
  let write;
  const page = mount(t, h(() => ((write = useWrite(card)), JSON.stringify(useValue(card)))));
  const [first, events] = [write, []];
  object.on("changed", (changes) => events.push(changes.length));
  assert.equal(write((view) => ++view.a + ++view.b), 2);
  assert.deepEqual(events, [2]);
  assert.throws(() => write((view) => Object.assign(view, { a: 9, b: Symbol() })), { code: 400 });
  assert.deepEqual(object.toJSON().card, { a: 1, b: 1 });
  replace(object.value, "card", { a: 5 });
  write((view) => view.a++);
  await page.shows('{"a":6}');
  assert.equal(write, first);
});

test("a field without a record is empty and reports typing, until it has one again", async (t) => {
  const [{ value }, errors] = [await newBoard(), []];
  const Title = ({ record }) => h("input", { ref: useInput(record, "title", { onError: ({ code }) => errors.push(code) }) });
  const { container: { firstChild: field }, render } = mount(t, h(Title, { record: value }));
  const type = (text) => Object.assign(field, { value: field.value + text }).dispatchEvent(new window.Event("input"));
  assert.equal(field.value, "Plan");
  render(h(Title));
  assert.equal(field.value, "");
  type("x");
  assert.deepEqual([field.value, value.title, errors], ["", "Plan", [404]]);
  render(h(Title, { record: value }));
  type("s");
  assert.deepEqual([field.value, value.title, errors], ["Plans", "Plans", [404]]);
});

test("useInput follows a change of its option merge", async (t) => {
  const board = await newBoard();
  const Title = ({ merge }) => h("input", { ref: useInput(board.value, "title", { merge }) });
  const { container: { firstChild: field }, render } = mount(t, h(Title));
  for (const merge of [false, true, false]) {
    render(h(Title, { merge }));
    Object.assign(field, { value: `${field.value}s` }).dispatchEvent(new window.Event("input"));
    assert.equal(board.data.get("title") instanceof Y.Text, merge);
  }
  assert.equal(board.value.title, "Plansss");
});

test("a tree's rows follow a rule that hides and reveals their values", async (t) => {
  const { url, value } = await newBoard();
  const [theirs, mine] = [value, (await alice.subscribe(url)).value].map((board) => new Tree(board, "nodes"));
  const [first] = [{ name: "a" }, "b"].map((each) => theirs.push(null, each));
  const Row = memo(({ id }) => JSON.stringify(useNodeValue(mine, id)) ?? "?");
  const { shows } = mount(t, h(() => useChildren(mine).map((id) => h(Row, { id, key: id }))));
  await shows('{"name":"a"}"b"');
  await bob.setAccess(url, denying(alice.identity, "read", "/nodes/*/value"));
  await shows("??");
  await bob.setAccess(url, "open");
  await shows('{"name":"a"}"b"');
  theirs.at(first).name = "c";
  await shows('{"name":"c"}"b"');
});

test("new positions that keep the order cost useChildren a few reads, not one each", async (t) => {
  const board = await newBoard();
  const tree = new Tree(board.value, "nodes");
  const ids = Array.from({ length: 200 }, (_, n) => tree.push(null, n));
  await mount(t, h(() => useChildren(tree).length)).shows("200");
  const { map } = Array.prototype;
  let count = 0;
  Array.prototype.map = function (...given) {
    if (this.length === ids.length) count++;
    return map.apply(this, given);
  };
  t.after(() => (Array.prototype.map = map));
  for (const id of ids) board.value.nodes[id].position += "1";
  assert.ok(count > 0 && count < 20, `${count} reads`);
  assert.deepEqual(tree.children(null), ids);
});
