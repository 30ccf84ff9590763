// The inspector with many objects, and with a large one. tools/soak.sh sets SYNCLINE_INSPECTOR_SIZE
// to 100,000. Durations are printed, not asserted.
import assert from "node:assert/strict";
import { once } from "node:events";
import test from "node:test";
import { WebSocket } from "ws";
import * as Y from "yjs";
import { decode, encode, SUBPROTOCOL, VERSION } from "../../../clients/js/dist/protocol/codec.js";
import { until } from "../../support/until.mjs";
import { rest, startBrowser, who } from "../support/inspector_support.mjs";
import { tokenIssuer } from "../support/providers.mjs";
import { run, startHub } from "../support/support.mjs";

const SIZE = Number(process.env.SYNCLINE_INSPECTOR_SIZE ?? 1000);
const KEYS = Math.max(SIZE, 10_000);
const BATCH = 200;
/** Rows that fit into the window, with room to spare. */
const ELEMENTS_MAX = 100;

const hub = await startHub();
test.after(() => hub.stop());
const open = await startBrowser();
const numbered = (n) => String(n).padStart(6, "0");

async function timed(t, what, step) {
  const start = performance.now();
  await step();
  t.diagnostic(`${what}: ${Math.round(performance.now() - start)} ms`);
}

/** Sends the frames itself: a Syncer would spend most of the time on its copies of the objects. */
async function createObjects() {
  const socket = new WebSocket(`${hub.url}/sync`, SUBPROTOCOL);
  await once(socket, "open");
  let requests = 0;
  let created = 0;
  const send = (message) => socket.send(encode({ ...message, request: ++requests }));
  socket.on("message", (frame) => {
    const { type, channel, message } = decode(new Uint8Array(frame));
    assert.notEqual(type, "refused", message);
    if (type !== "created") return;
    created++;
    send({ type: "unsubscribe", channel });
  });
  send({ type: "hello", version: VERSION, token: "", identity: who("alice"), session: "", features: [] });
  const doc = new Y.Doc();
  doc.getMap("data").set("title", "A note");
  const common = {
    type: "create",
    nonce: "",
    schema: null,
    state: Y.encodeStateAsUpdate(doc),
    invite: [],
    durable: true,
  };
  for (let n = 0; n < SIZE; n++) {
    // Anonymous callers cannot see the last object.
    send({ ...common, url: `yjs://local/team/note-${numbered(n)}`, access: n === SIZE - 1 ? "private" : "open" });
    if (n % BATCH === 0) await until(() => created >= n - BATCH, "the objects so far");
  }
  await until(() => created === SIZE, "all objects");
  socket.close();
}

test("the list pages through many objects, and the hub searches all of them", async (t) => {
  await createObjects();
  const view = await open(t, hub);
  await timed(t, "first page", () => view.sees("First 200 objects"));
  const list = view.page.getByRole("listbox", { name: "Objects" });
  await list.press("End");
  await view.sees("First 400 objects");
  assert.ok((await view.objects.count()) < ELEMENTS_MAX);

  const search = view.page.getByLabel("Search objects");
  await timed(t, `search for the last of ${SIZE}`, async () => {
    await search.fill(`e-${numbered(SIZE - 2)}`);
    await view.lists([`team/note-${numbered(SIZE - 2)}`]);
  });
  await timed(t, "search without a match", async () => {
    await search.fill(numbered(SIZE - 1));
    await view.sees("No matches");
  });
  await timed(t, "search with a wildcard", async () => {
    await search.fill("team*-000777");
    await view.lists(["team/note-000777"]);
  });
  await view.objects.click();
  await view.row("A note").waitFor();
});

test("an object with many keys and a long text has elements only for the rows in view", async (t) => {
  const doc = new Y.Doc();
  doc.transact(() => {
    for (let n = 0; n < KEYS; n++) doc.getMap("data").set(`key${numbered(n)}`, n);
    doc.getText("log").insert(0, Array.from({ length: KEYS / 5 }, (_, n) => `line ${n} of a long text`).join("\n"));
  });
  const alice = rest(hub, { identity: who("alice") });
  await alice.ok("POST", "large", "update?access=open", Y.encodeStateAsUpdate(doc));

  const lastKey = `key${numbered(KEYS - 1)}`;
  const view = await open(t, hub, { object: "large" });
  await timed(t, "open", () => view.row(`${KEYS.toLocaleString("en")} keys`).waitFor());
  await timed(t, "jump to the end", async () => {
    await view.tree.press("End");
    await view.row(`line ${KEYS / 5 - 1} of`).waitFor();
  });
  assert.ok((await view.page.getByRole("treeitem").count()) < ELEMENTS_MAX);
  await view.tree.press("Home");
  await timed(t, "show a remote change", async () => {
    await alice.ok("PUT", "large", "data/key000001", "changed");
    await view.row('"changed"').waitFor();
  });
  await timed(t, "filter", async () => {
    await view.page.getByLabel("Filter keys and values").fill(lastKey);
    await until(async () => (await view.page.getByRole("treeitem").count()) === 2, "the root and one key");
  });
  await view.edit(lastKey, "-1");
  await view.saved();
  assert.equal(await alice.ok("GET", "large", `data/${lastKey}`), -1);
});

test("a token that covers few of the objects lists just those", async (t) => {
  const { keyFile } = tokenIssuer();
  await hub.stop();
  const guarded = await startHub({ data: hub.data, more: ["--auth", keyFile] });
  t.after(() => guarded.stop());
  const name = `team/note-${numbered(SIZE - 2)}`;
  const grant = `yjs://local/${name}=reader`;
  const { stdout: token } = await run(["token", "--auth", keyFile, "--identity", who("bob"), "--grant", grant]);
  const view = await open(t, guarded, { token });
  await timed(t, `list 1 of ${SIZE}`, () => view.lists([name]));
});
