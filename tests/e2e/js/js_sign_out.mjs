// Signing out of the JavaScript client: what `flush` covers, the sign-in guide's recipes, what tabs show after a wipe, and
// who gets the edits that were made without a token. tests/crossings/devices.mjs has the cases that all languages share.
import "fake-indexeddb/auto";
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import test from "node:test";
import { bindInput, indexedDbStorage, Syncer } from "@syncline/client";
import { WebSocket } from "ws";
import { becomes, DEADLINE } from "../../support/until.mjs";
import { startBrowser } from "../support/client_page.mjs";
import { keyFile, tokenOf } from "../support/hub_key.mjs";
import { NoNetwork, offlineSyncer } from "../support/js_support.mjs";
import { memoryStorage } from "../support/memory_storage.mjs";
import { hooks, mount, React } from "../support/react_support.mjs";
import { startHub, unique } from "../support/support.mjs";

const browser = await startBrowser();
const hub = await startHub({ more: ["--auth", keyFile, "--origin", browser.origin] });
const syncers = [];
const track = (syncer) => (syncers.push(syncer), syncer);
const start = (options) => track(new Syncer({ url: hub.url, WebSocket, ...options }));
const carl = start({ token: tokenOf("carl"), appVersion: 2 });
test.after(async () => {
  await Promise.all(syncers.map((syncer) => syncer.close()));
  await Promise.all([hub.stop(), browser.stop()]);
});

const guide = readFileSync(new URL("../../../docs/guides/sign-in.md", import.meta.url), "utf8");
const [RECIPE, WARNING_RECIPE] = Array.from(guide.split("\n## Sign out\n")[1].matchAll(/```js\n(.*?)```/gs), ([, code]) => code);
const AsyncFunction = (async () => {}).constructor;
const newNote = async () => (await carl.create(unique(), { lines: [] }, { access: "open" })).url;

/** Each returns a function that opens the same storage for one more tab. */
const STORAGES = {
  IndexedDB: (name = unique()) => () => indexedDbStorage(name),
  "a storage without notices": (storage = memoryStorage()) => () => storage,
};

async function openTab(storage, name = "ann", options = {}) {
  const tab = track(offlineSyncer(hub, name, storage(), { identity: "", token: tokenOf(name), ...options }));
  await tab.goOnline();
  return tab;
}

/** Makes an edit in a tab that is offline, and leaves it offline. */
async function typeOffline(tab, url) {
  const { value } = await tab.subscribe(url);
  await tab.goOffline();
  value.lines.push("typed");
  await tab.save();
}

/** Each leaves an unsent edit in the storage, which `tab` has not queued. */
const LEFT_EDITS = {
  async "an object that was closed offline"(tab, _storage, url) {
    await typeOffline(tab, url);
    await tab.unsubscribe(url);
    await tab.goOnline({ flush: false });
  },
  async "a closed tab"(_tab, storage, url) {
    const other = await openTab(storage);
    await typeOffline(other, url);
    await other.close();
  },
  async "a closed tab, whose object is open here"(tab, storage, url) {
    await tab.subscribe(url);
    await this["a closed tab"](tab, storage, url);
  },
  async "a tab without a connection"(_tab, storage, url) {
    await typeOffline(await openTab(storage), url);
  },
};

for (const [kind, newStorage] of Object.entries(STORAGES)) {
  for (const left of Object.keys(LEFT_EDITS)) {
    test(`flush() and the guide's sign-out send the edit of ${left}, in ${kind}`, async () => {
      const storage = newStorage();
      const [tab, flushed, signedOut] = [await openTab(storage), await newNote(), await newNote()];
      await LEFT_EDITS[left](tab, storage, flushed);
      await tab.flush();
      assert.deepEqual(await carl.read(flushed, "/lines"), ["typed"]);
      await becomes(() => Boolean(tab.subscriptions.get(flushed)), left.endsWith("open here"));

      await LEFT_EDITS[left](tab, storage, signedOut);
      await tab.signOut({ timeout: DEADLINE });
      assert.deepEqual(await carl.read(signedOut, "/lines"), ["typed"]);
      assert.deepEqual(await (await openTab(storage)).objects(), []);
    });
  }
}

test("an object that the program opens during a flush stays open", async () => {
  const storage = STORAGES.IndexedDB();
  const [tab, url] = [await openTab(storage), await newNote()];
  await typeOffline(tab, url);
  await tab.unsubscribe(url);
  const flushing = tab.flush();
  await becomes(() => Boolean(tab.subscriptions.get(url)), true);
  const note = await tab.subscribe(url);
  await Promise.all([tab.goOnline(), flushing]);
  assert.equal(note.ended, null);
});

test("flush() fails while a closed object's edit can be neither sent nor rejected, and sends the others", async (t) => {
  t.mock.method(console, "warn", () => {});
  const storage = STORAGES.IndexedDB();
  const [tab, stuck, deleted, fine] = [await openTab(storage), await newNote(), await newNote(), await newNote()];
  const other = await openTab(storage);
  const notes = await Promise.all([stuck, deleted, fine].map((url) => other.subscribe(url)));
  await other.goOffline();
  for (const { value } of notes) value.lines.push("typed");
  await Promise.all([other.close(), carl.setSchema(stuck, {}, { minAppVersion: 2 }), carl.delete(deleted)]);
  for (let attempt = 0; attempt < 2; attempt++) await assert.rejects(tab.flush(), { reason: "upgrade_required" });
  assert.deepEqual(await carl.read(fine, "/lines"), ["typed"]);
  await tab.forget(stuck);
  await tab.flush();
  assert.deepEqual((await tab.rejected()).map(({ url }) => url), [deleted]);
});

test("flush() fails after close() has left an edit", async () => {
  const tab = await openTab(STORAGES.IndexedDB());
  await typeOffline(tab, await newNote());
  await tab.close();
  await assert.rejects(tab.flush(), { code: 503 });
  await assert.rejects(tab.signOut(), { reason: "unsent_edits" });
});

test("the guide's recipes keep offline edits across a reload, until the user agrees, and leave another user's", async () => {
  const storage = STORAGES.IndexedDB();
  const [hers, his] = [await newNote(), await newNote()];
  for (const [name, url] of [["bob", his], ["ann", hers]]) {
    const tab = await openTab(storage, name);
    await typeOffline(tab, url);
    await tab.close();
  }
  const reload = () => start({ storage: storage(), token: tokenOf("ann"), WebSocket: NoNetwork });
  const run = (code, syncer, agrees) => new AsyncFunction("syncer", "confirm", code)(syncer, () => agrees);
  const page = reload();
  await assert.rejects(run(RECIPE, page), { code: 409, reason: "unsent_edits", message: new RegExp(hers) });
  await assert.rejects(run(WARNING_RECIPE, page, false), { reason: "unsent_edits" });
  assert.deepEqual((await page.subscribe(hers)).toJSON(), { lines: ["typed"] });
  await run(WARNING_RECIPE, page, true);
  assert.deepEqual(await reload().objects(), []);
  await run(RECIPE, await openTab(storage, "bob"));
  assert.deepEqual([await carl.read(hers, "/lines"), await carl.read(his, "/lines")], [[], ["typed"]]);
});

test("signOut() keeps the user's edits for another hub, and one that a tab stores while the syncer closes", async () => {
  const storage = STORAGES["a storage without notices"]();
  const away = start({ url: "ws://elsewhere.invalid", storage: storage(), token: tokenOf("ann"), WebSocket: NoNetwork });
  const { url } = await away.create(unique(), { text: "draft" });
  const tab = await openTab(storage);
  await assert.rejects(tab.signOut(), { reason: "unsent_edits", message: /at the hub .*elsewhere\.invalid/ });
  await away.forget(url);
  await assert.rejects(tab.signOut({ timeout: -1 }), { code: 400 });
  const { close } = storage();
  storage().close = async () => {
    storage().close = close;
    await away.create(url, { text: "late" });
    await away.save();
  };
  await assert.rejects(tab.signOut(), { reason: "unsent_edits" });
  await away.close();
  assert.deepEqual(await start({ url: "ws://elsewhere.invalid", storage: storage(), token: tokenOf("ann"), WebSocket: NoNetwork }).objects(), [url]);
});

function Page({ syncer, url }) {
  const { object } = hooks.useObject(syncer, url);
  const title = hooks.useValue(object?.value, (note) => note?.about.title);
  const { entries } = hooks.useList(syncer, url, { only: ["/about"] });
  const { members } = hooks.useMembers(object);
  return [title, entries[0]?.value.about.title, members.length].join();
}

for (const where of ["this", "another"]) {
  test(`after a wipe in ${where} tab, a page shows no object, list, member or rejected edit`, async (t) => {
    t.mock.method(console, "warn", () => {});
    const storage = STORAGES.IndexedDB();
    const [tab, other] = [await openTab(storage), await openTab(storage)];
    const note = await tab.create(unique(), { about: { title: "secret" }, text: "secret" }, { access: "members", schema: { maxProperties: 2 } });
    const closed = await tab.create(unique(), { text: "secret" });
    await tab.unsubscribe(closed.url);
    await tab.setMember(note.url, "hyperty://example.org/bob", "viewer");
    note.value.third = "secret";
    await note.flush();
    const [list, input] = [await tab.watchList(note.url), globalThis.document.createElement("input")];
    bindInput(input, note.value, "text");
    const page = mount(t, React.createElement(Page, { syncer: tab, url: note.url }));
    await page.shows("secret,secret,1");
    assert.deepEqual([input.value, note.rejected.length], ["secret", 1]);

    await (where === "this" ? tab : other).wipe();
    await page.shows(",,0");
    await becomes(() => input.value, "");
    assert.deepEqual([note.value, note.toJSON(), closed.toJSON(), note.owner], [{}, {}, {}, ""]);
    assert.deepEqual([list.entries, note.rejected, await tab.rejected()], [[], [], []]);
    assert.throws(() => (note.value.text = "again"), { code: 503 });
  });
}

test("in Chromium, the guide's sign-out sends a closed tab's edit and empties an open tab", async () => {
  const url = await newNote();
  const open = async (hubUrl) => {
    const page = await browser.tab();
    await page.evaluate(async ([hubUrl, token, url]) => {
      const { Syncer, indexedDbStorage } = globalThis.syncline;
      const WebSocket = function (address, protocol) {
        if (!globalThis.isOffline) return (globalThis.socket = new globalThis.WebSocket(address, protocol));
        const socket = { close() {} };
        setTimeout(() => socket.onclose({ code: 1006 }));
        return socket;
      };
      globalThis.syncer = new Syncer({ url: hubUrl, token, storage: indexedDbStorage("app"), WebSocket });
      globalThis.note = await globalThis.syncer.subscribe(url);
      await globalThis.syncer.flush();
    }, [hubUrl, tokenOf("ann"), url]);
    return page;
  };
  const [leaving, watching, closing] = [await open(hub.url), await open(hub.url), await open(hub.url)];
  await closing.evaluate('isOffline = true; socket.close(); note.value.lines.push("typed"); syncer.save()');
  await closing.close();
  await leaving.evaluate(`(async () => { ${RECIPE.replace("()", `({ timeout: ${DEADLINE} })`)} })()`);
  assert.deepEqual(await carl.read(url, "/lines"), ["typed"]);
  await watching.waitForFunction('syncer.state === "closed" && JSON.stringify(note) === "{}"');
});

// ---- Edits without a token ----

const OPENING = { initial: { lines: [] }, access: "open" };

/** A page that loads without a token. `signIn` then gives it one, and resolves to the hub's objection or null. */
function tokenlessPage(storage, { isOnline }) {
  let token = "";
  function Socket(...all) {
    return isOnline ? new WebSocket(...all) : new NoNetwork();
  }
  const page = start({ storage: storage(), token: () => token, WebSocket: Socket });
  page.signIn = async (name) => {
    [token, isOnline] = [tokenOf(name), true];
    for (page.reconnect(); ; page.reconnect()) {
      const { state, error } = await page.once("state");
      if (state === "connected" || error?.reason === "other_identity") return error;
    }
  };
  return page;
}

/** Resolves to the syncer of a user who has signed in, and has nothing left to send. */
const SIGN_INS = {
  "by a redirect": (storage, name) => openTab(storage, name),
  async "on a page that loads without a token"(storage, name) {
    const page = tokenlessPage(storage, { isOnline: true });
    await page.objects();
    assert.equal(await page.signIn(name), null);
    await page.flush();
    return page;
  },
};

/** Each makes the object on which Ann's page calls `open` without a token. */
const NOTES = {
  "a new object": async () => unique(),
  "an object that she has opened": async (ann) => (await ann.open(unique(), OPENING)).url,
  "an object with another beginning": async (ann) => (await ann.subscribe(await newNote())).url,
};

async function editWithoutToken(storage, url, options) {
  const page = tokenlessPage(storage, options);
  (await page.open(url, OPENING)).value.lines.push("typed");
  await page.save();
  return page;
}

const linesOf = (url) => carl.read(url, "/lines").catch(() => []);

for (const [how, signIn] of Object.entries(SIGN_INS)) {
  for (const [what, makeNote] of Object.entries(NOTES)) {
    for (const isOnline of [false, true]) {
      test(`an ${isOnline ? "online" : "offline"} edit without a token of ${what} waits for the last user, who signs in ${how}`, async (t) => {
        t.mock.method(console, "warn", () => {});
        const storage = STORAGES.IndexedDB();
        const first = await openTab(storage);
        const url = await makeNote(first);
        await first.close();
        await (await editWithoutToken(storage, url, { isOnline })).close();

        const bob = await signIn(storage, "bob");
        assert.deepEqual([await bob.objects(), await bob.rejected(), await linesOf(url)], [[], [], []]);
        await bob.signOut();

        const ann = await signIn(storage, "ann");
        const rejected = await ann.rejected();
        const reasons = isOnline || what.includes("another") ? ["signed_out"] : [];
        assert.deepEqual(rejected.map(({ error }) => error.reason), reasons);
        await ann.open(url, OPENING);
        for (const edit of rejected) await ann.resume(edit);
        await ann.signOut({ timeout: DEADLINE });
        assert.deepEqual(await linesOf(url), ["typed"]);
      });
    }
  }
}

for (const reloads of [false, true]) {
  test(`a page with offline edits without a token refuses the next user${reloads ? ", also after a reload" : ""}`, async () => {
    const storage = STORAGES.IndexedDB();
    await (await openTab(storage)).close();
    const url = unique();
    let page = await editWithoutToken(storage, url, { isOnline: false });
    if (reloads) {
      await page.close();
      page = tokenlessPage(storage, { isOnline: false });
      assert.deepEqual((await page.open(url, OPENING)).toJSON(), { lines: ["typed"] });
    }
    assert.equal((await page.signIn("bob")).reason, "other_identity");
    assert.deepEqual(await linesOf(url), []);
    assert.equal(await page.signIn("ann"), null);
    await page.flush();
    assert.deepEqual([await linesOf(url), (await carl.describe(url)).owner], [["typed"], "hyperty://example.org/ann"]);
    await page.signOut();
  });
}

test("the next user may sign in on a page whose object with such edits is closed, and does not send them", async () => {
  const storage = STORAGES.IndexedDB();
  await (await openTab(storage)).close();
  const url = unique();
  const page = await editWithoutToken(storage, url, { isOnline: false });
  await page.unsubscribe(url);
  assert.equal(await page.signIn("bob"), null);
  await page.signOut();
  assert.deepEqual(await linesOf(url), []);
  await openTab(storage);
  assert.deepEqual(await linesOf(url), ["typed"]);
});

test("a device's first user gets the edits from before a redirect, and after a wipe they are only reported", async (t) => {
  t.mock.method(console, "warn", () => {});
  const [storage, first, second] = [STORAGES.IndexedDB(), unique(), unique()];
  await (await editWithoutToken(storage, first, { isOnline: true })).close();
  await (await openTab(storage)).signOut();
  await (await editWithoutToken(storage, second, { isOnline: false })).close();
  const bob = await openTab(storage, "bob");
  assert.deepEqual([await linesOf(first), await linesOf(second), (await bob.rejected()).map(({ url }) => url)], [["typed"], [], [second]]);
});

test("an object that was created without a token is reported if its user has another one at that URL", async (t) => {
  t.mock.method(console, "warn", () => {});
  const storage = STORAGES.IndexedDB();
  const first = await openTab(storage);
  const { url } = await first.create(unique(), { text: "old" });
  await first.close();
  const page = tokenlessPage(storage, { isOnline: false });
  await page.create(url, { text: "new" });
  await page.close();
  const ann = await openTab(storage);
  assert.deepEqual([await ann.read(url), (await ann.rejected())[0].writes[0].value], [{ text: "old" }, "new"]);
});

for (const isOnline of [false, true]) {
  test(`signOut() without a token, ${isOnline ? "online" : "offline"}, wipes the last user's data unless she has unsent edits`, async () => {
    const [storage, url] = [STORAGES.IndexedDB(), await newNote()];
    const first = await openTab(storage);
    await typeOffline(first, url);
    await first.close();
    const blocked = tokenlessPage(storage, { isOnline });
    await assert.rejects(blocked.signOut(), { code: 401, reason: "signed_out" });
    await blocked.close();
    const ann = await openTab(storage);
    assert.deepEqual(await linesOf(url), ["typed"]);
    await ann.save();
    await tokenlessPage(storage, { isOnline }).signOut();
    await becomes(() => ann.state, "closed");
    assert.deepEqual(await (await openTab(storage)).objects(), []);
  });
}

test("a tab learns that a wipe has deleted its unsent edits", async () => {
  const storage = STORAGES.IndexedDB();
  const [tab, url] = [await openTab(storage), await newNote()];
  await typeOffline(tab, url);
  const told = tab.once("storageError");
  await start({ storage: storage(), token: tokenOf("ann"), WebSocket: NoNetwork }).wipe();
  assert.match((await told).message, new RegExp(url));
});

test("a token function that does not answer delays a stored copy by one wait of 3 s", async (t) => {
  const [storage, url] = [STORAGES["a storage without notices"](), await newNote()];
  const first = await openTab(storage);
  await first.subscribe(url);
  await first.close();
  const { setTimeout } = globalThis;
  const timers = t.mock.method(globalThis, "setTimeout", (run, ms, ...rest) => setTimeout(run, ms === 3000 ? 0 : ms, ...rest));
  assert.deepEqual(await start({ storage: storage(), token: () => new Promise(() => {}) }).objects(), [url]);
  assert.equal(timers.mock.calls.filter((call) => call.arguments[1] === 3000).length, 1);
});
