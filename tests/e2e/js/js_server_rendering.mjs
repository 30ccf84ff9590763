// A page's modules on a server: the guide's syncer and storage, and Vue and Svelte. js_react.mjs has React.
import assert from "node:assert/strict";
import test from "node:test";
import { indexedDbStorage, Syncer } from "@syncline/client";
import { JSDOM } from "jsdom";
import { WebSocket } from "ws";
import { startHub, syncer, unique, when } from "../support/support.mjs";

const hub = await startHub();
const alice = syncer(hub, "alice");
await alice.ping();
test.after(() => Promise.all([alice.close(), hub.stop()]));
delete globalThis.WebSocket;

const guideSyncer = (more) => new Syncer({ url: hub.url, identity: alice.identity, storage: indexedDbStorage("my-app"), ...more });
const onServer = guideSyncer();
const LOADING = "Loading true connecting 0";

test("without IndexedDB or WebSocket, a syncer loads, never connects, and names the cause at each request", async (t) => {
  const [Counted, logged] = [t.mock.fn(WebSocket), t.mock.method(console, "error")];
  for (const [more, message] of [[{}, /IndexedDB is not available/], [{ WebSocket: Counted }, /fileStorage/], [{ storage: undefined }, /no global WebSocket/]]) {
    const client = guideSyncer(more);
    client.reconnect();
    assert.equal(client.state, "refused");
    await assert.rejects(client.open("board"), { code: 400, message });
    await assert.rejects(client.read("board"), { code: 400, message });
    await assert.rejects(client.save(), { code: 400 });
    await client.close();
  }
  assert.deepEqual([Counted.mock.callCount(), logged.mock.callCount()], [0, 0]);
});

test("a page without IndexedDB gets the error at once, and can choose another storage", (t) => {
  globalThis.window = globalThis;
  t.after(() => delete globalThis.window);
  assert.throws(() => indexedDbStorage(), { code: 400 });
});

/** Checks that `render` gives the loading state and opens nothing, also with a syncer that is connected. */
async function rendersLoading(t, render) {
  const calls = ["open", "watchList"].map((name) => t.mock.method(alice, name));
  for (const client of [onServer, alice]) assert.equal((await render(client)).replace(/<.*?>/g, ""), LOADING);
  await alice.ping();
  assert.deepEqual(calls.map(({ mock }) => mock.callCount()), [0, 0]);
}

test("Svelte renders the loading state", async (t) => {
  const { render } = await import("svelte/server");
  const { useConnectionState, useList, useObject, usePresence } = await import("@syncline/client/svelte");
  function Page(renderer, { client }) {
    const board = useObject(client, unique(), { initial: { title: "Plan" } });
    const peers = usePresence(() => board.object, { name: "A" });
    renderer.push(`${board.value?.title ?? board.error ?? "Loading"} ${useList(client, "**").current.loading} ${useConnectionState(client).current} ${peers.current.length}`);
  }
  await rendersLoading(t, (client) => render(Page, { props: { client } }).body);
});

test("Vue renders the loading state, and hydrates it with a syncer that has connected meanwhile", async (t) => {
  const { window, document, Element, MutationObserver, SVGElement } = new JSDOM().window;
  Object.assign(globalThis, { window, document, Element, SVGElement });
  const { createSSRApp, h } = await import("vue");
  const { renderToString } = await import("vue/server-renderer");
  const { useConnectionState, useList, useObject, usePresence } = await import("@syncline/client/vue");
  const app = (client) =>
    createSSRApp({
      setup() {
        const { object, value: board, error } = useObject(client, "board", { initial: { title: "Plan" } });
        const [list, state, peers] = [useList(client, "**"), useConnectionState(client), usePresence(object, { name: "A" })];
        return () => h("p", `${board.value?.title ?? error.value ?? "Loading"} ${list.value.loading} ${state.value} ${peers.value.length}`);
      },
    });
  await rendersLoading(t, (client) => renderToString(app(client)));

  const [{ body }, page, warned] = [document, app(alice), t.mock.method(console, "warn")];
  body.innerHTML = `<p>${LOADING}</p>`;
  page.mount(body);
  await when(() => body.textContent === "Plan false connected 0", (check) => new MutationObserver(check).observe(body, { childList: true, subtree: true }), "content");
  page.unmount();
  assert.equal(warned.mock.callCount(), 0);
});
