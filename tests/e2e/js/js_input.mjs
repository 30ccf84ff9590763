// bindInput in Chromium, with a page each for Alice and Bob. In a field's state, "|" is the caret and "[]" the selection.
/* global syncline, Y, syncer, object, field, errors, network, unbind, rebuilds */
import assert from "node:assert/strict";
import test from "node:test";
import { becomes, DEADLINE } from "../../support/until.mjs";
import { startBrowser } from "../support/client_page.mjs";
import { denying } from "../support/js_support.mjs";
import { startHub, syncer as connect, unique } from "../support/support.mjs";

const hub = await startHub();
const owner = connect(hub, "owner");
const browser = await startBrowser();
const uncaught = [];
test.after(async () => {
  await Promise.all([browser.stop(), owner.close()]);
  await hub.stop();
  assert.deepEqual(uncaught, []);
});

async function user(name) {
  const page = await browser.tab();
  page.setDefaultTimeout(DEADLINE);
  page.on("pageerror", (error) => uncaught.push(error.stack));
  const session = await page.context().newCDPSession(page);
  await page.evaluate((options) => {
    window.network = { isUp: true };
    class Socket extends WebSocket {
      constructor(...all) {
        super(...all);
        network.socket = this;
        if (!network.isUp) this.close();
      }
    }
    window.syncer = new syncline.Syncer({ ...options, WebSocket: Socket, strictLists: false });
  }, { url: hub.url, identity: `hyperty://example.org/${name}` });
  const state = () => page.evaluate(() => {
    const { value, selectionStart: start, selectionEnd: end } = field;
    return value.slice(0, start) + (start === end ? "|" : `[${value.slice(start, end)}]`) + value.slice(end);
  });
  return {
    run: (...all) => page.evaluate(...all),
    until: (condition, argument) => page.waitForFunction(condition, argument, { polling: 10 }),
    select: (start, end = start, direction = "forward") => page.evaluate((range) => field.setSelectionRange(...range), [start, end, direction]),
    type: (text) => page.keyboard.type(text),
    press: (key) => page.keyboard.press(key),
    send: (...all) => session.send(...all),
    compose: (text) => session.send("Input.imeSetComposition", { text, selectionStart: text.length, selectionEnd: text.length }),
    confirm: (text) => page.keyboard.insertText(text),
    async typeAt(index, text) {
      await this.select(index);
      await this.type(text);
    },
    async setOnline(isUp) {
      await page.evaluate((value) => void ((network.isUp = value) || network.socket.close()), isUp);
      await this.until(() => (network.isUp && syncer.state === "disconnected" ? void syncer.reconnect() : (syncer.state === "connected") === network.isUp));
    },
    shows: (expected) => becomes(state, expected),
  };
}
const [alice, bob] = [await user("alice"), await user("bob")];
const both = (body) => Promise.all([alice, bob].map(body));
const text = (content) => ({ $type: "text", text: content });
const stores = (title) => both((each) => each.until((expected) => object.value.card.title === expected && object.pending === 0, title));

/** Binds a new field in each page to the title of `card`. */
async function bind(card, { tag = "input", merge, ...options } = {}) {
  const board = await owner.create(unique(), { card }, { access: "open", ...options });
  await both((each) => each.run(async ([url, name, given]) => {
    window.unbind?.();
    document.body.innerHTML = `<form><${name} id="field"></${name}></form>`;
    Object.assign(window, { object: await syncer.subscribe(url), errors: [], rebuilds: 0 });
    object.on("rebuilt", () => ++window.rebuilds);
    window.unbind = syncline.bindInput(field, object.value.card, "title", { ...given, onError: ({ code }) => errors.push(code) });
    field.focus();
  }, [board.url, tag, { merge }]));
  return board;
}

for (const tag of ["input", "textarea"]) {
  test(`two users type in one <${tag}> at once`, async () => {
    await bind({ title: text("plan") }, { tag });
    await Promise.all([alice.typeAt(0, "our good "), bob.type(" for May")]);
    await alice.shows("our good |plan for May");
    await bob.shows("our good plan for May|");
  });
}

test("a selection keeps its characters and direction, also among equal ones", async () => {
  await bind({ title: text("aaaa") });
  await alice.select(1, 3, "backward");
  await bob.typeAt(3, "a");
  await bob.typeAt(1, "aa");
  await alice.shows("aaa[aa]aa");
  assert.equal(await alice.run(() => field.selectionDirection), "backward");
  await bob.select(2, 6);
  await bob.press("Delete");
  await alice.shows("aa|a");
});

test("a composition survives remote edits, and replaces only what was selected", async () => {
  await bind({ title: text("to Japan now") });
  await alice.select(3, 8);
  await alice.compose("に");
  await bob.typeAt(5, "+");
  await bob.typeAt(0, "go ");
  await stores("go to Ja+pan now");
  await alice.compose("にほん");
  await alice.shows("to にほん| now");
  await alice.confirm("日本");
  await alice.shows("go to 日本|+ now");
  await bob.shows("go |to 日本+ now");
});

test("a cancelled composition writes nothing, and one that is unbound is kept", async () => {
  await bind({ title: text("b") });
  await alice.compose("に");
  await bob.typeAt(0, "a");
  await stores("ab");
  await alice.compose("");
  await alice.shows("ab|");
  await alice.compose("ほ");
  await alice.run(() => unbind());
  await stores("abほ");
  await alice.confirm("x");
  assert.equal(await alice.run(() => object.value.card.title), "abほ");
});

test("emoji that share a code unit stay whole", async () => {
  await bind({ title: "😀😀" });
  await alice.select(2, 4);
  await alice.confirm("😁");
  await stores("😀😁");
  await bob.select(0);
  await bob.confirm("👩‍👩‍👧");
  await alice.shows("👩‍👩‍👧😀😁|");
  await both((each) => each.press("Backspace"));
  await stores("😀");
});

test("undo and redo take back only this user's typing", async () => {
  await bind({ title: "plan" });
  await alice.confirm(" B");
  await stores("plan B");
  await bob.typeAt(0, "our ");
  await alice.shows("our plan B|");
  await alice.press("Control+z");
  await alice.shows("our plan|");
  await bob.shows("our |plan");
  await alice.press("Control+Shift+z");
  await alice.shows("our plan B|");
});

for (const [name, title] of [["a text", text("plan")], ["a string", "plan"]]) {
  test(`offline typing in ${name} merges, and binding alone writes nothing`, async () => {
    await bind({ title });
    assert.equal(await alice.run(() => object.data.get("card").get("title") instanceof Y.Text), name === "a text");
    await alice.setOnline(false);
    await Promise.all([alice.typeAt(0, "A "), bob.type(" B")]);
    await bob.run(() => object.flush());
    await alice.setOnline(true);
    await alice.shows("A |plan B");
    await bob.shows("A plan B|");
  });
}

test("two users' first typing in a missing member merges", async () => {
  await bind({});
  await alice.setOnline(false);
  await both((each) => each.type("ab"));
  await alice.setOnline(true);
  await stores("abab");
});

for (const title of ["plan", text("plan")]) {
  test(`denied typing in a ${title.$type ?? "string"} is taken back and reported`, async () => {
    await bind({ title }, { access: denying("hyperty://example.org/alice", "write", "/card/title") });
    await alice.typeAt(2, "x");
    await alice.shows("pl|an");
    assert.deepEqual(await alice.run(() => errors), [403]);
    await bob.typeAt(0, "our ");
    await alice.shows("our pl|an");
  });
}

test("typing that the hub rejects leaves the field, and the next is accepted", async () => {
  await bind({ title: text("plan") }, { schema: { properties: { card: { properties: { title: { maxLength: 5 } } } } } });
  await alice.select(2);
  await alice.confirm("long");
  await alice.shows("pl|an");
  assert.equal(await alice.run(() => object.rejected.length), 1);
  await alice.type("e");
  await stores("plean");
});

for (const [cause, rebuild] of Object.entries({
  "a rejection": () => both((each) => each.run(() => void (object.value.count = "many"))),
  "a compaction": (board) => owner.compact(board.url),
})) {
  test(`a selection and a composition survive the rebuild after ${cause}`, async () => {
    const board = await bind({ title: text("one two") }, { schema: { properties: { count: { type: "number" } } } });
    await bob.select(4, 7);
    await alice.typeAt(3, " ");
    await stores("one  two");
    await alice.compose("に");
    board.value.card.title = `(${board.value.card.title})`;
    await board.flush();
    await rebuild(board);
    await both((each) => each.until(() => rebuilds > 0));
    await alice.confirm("二");
    await alice.shows("(one 二| two)");
    await bob.shows("(one 二 [two])");
  });
}

test("line breaks that the element drops stay in the text", async () => {
  for (const [tag, caret] of [["input", 3], ["textarea", 4]]) {
    await bind({ title: text("ab\r\ncd") }, { tag });
    await alice.typeAt(caret, "xy");
    await stores("ab\r\ncxyd");
  }
});

test("a remote edit keeps the scroll position, and a form's reset keeps the text and the caret", async () => {
  const lines = "line\n".repeat(50);
  await bind({ title: text(lines) }, { tag: "textarea" });
  await alice.run(() => (field.scrollTop = 100));
  await bob.type("x");
  await alice.shows(`${lines}|x`);
  assert.equal(await alice.run(() => field.scrollTop), 100);
  await alice.run(() => field.form.reset());
  await alice.shows(`${lines}|x`);
});

test("a composition during a form's reset, and typing right after one, keep the text", async () => {
  await bind({ title: text("plan") });
  await alice.select(2);
  await alice.compose("に");
  await alice.run(() => field.form.reset());
  await alice.shows("plに|an");
  await alice.run(() => {
    // The typing arrives before the binding's timer.
    const { setTimeout } = window;
    window.setTimeout = () => undefined;
    field.form.reset();
    window.setTimeout = setTimeout;
  });
  await alice.confirm("x");
  await stores("plにxan");
});

test("a composition in a record that another user moves is taken back and reported", async () => {
  await bind({ steps: [{ id: 1, title: "plan" }, { id: 2 }, { id: 3 }] });
  await alice.run(() => {
    unbind();
    window.unbind = syncline.bindInput(field, object.value.card.steps[0], "title", { onError: ({ code }) => errors.push(code) });
  });
  await alice.compose("に");
  await bob.run(() => object.value.card.steps.push(object.value.card.steps.shift()));
  await alice.until(() => object.value.card.steps[2]?.id === 1);
  await alice.run(() => unbind());
  await alice.shows("plan|");
  assert.deepEqual(await alice.run(() => [errors, object.value.card.steps[2].title]), [[404], "plan"]);
});

test("a field follows an assigned or plain record, and reports a removed one", async () => {
  const board = await bind({ title: "plan" });
  await alice.run(() => void (object.value.card = { title: "our plan" }));
  await alice.type("s");
  await stores("our plans");
  await owner.read(board.url, "/card");
  board.data.set("card", { title: "my plans" });
  await alice.shows("my plans|");
  await alice.type("!");
  await stores("my plans!");
  await alice.run(() => delete object.value.card);
  await alice.type("?");
  await alice.shows("my plans!|");
  assert.deepEqual(await alice.run(() => errors), [404]);
});

test("without merging, one of two typed values wins, and the caret stays while typing", async () => {
  await bind({ title: text("Nara") }, { merge: false });
  await alice.setOnline(false);
  await both((each) => each.select(0, 4));
  await Promise.all([alice.type("Rme"), bob.type("Paris")]);
  await alice.typeAt(1, "o");
  await alice.shows("Ro|me");
  await bob.run(() => object.flush());
  await alice.setOnline(true);
  const winner = await alice.run(() => object.flush().then(() => object.data.get("card").get("title")));
  assert.match(winner, /^(Rome|Paris)$/);
  await both((each) => each.until((value) => field.value === value, winner));
});

test("binding, binding to another member and updating unfocused inputs force no layout", async () => {
  await bind({ title: "plan", city: "Oslo" });
  await alice.send("Performance.enable");
  const layouts = async () => (await alice.send("Performance.getMetrics")).metrics.find(({ name }) => name === "LayoutCount").value;
  const before = await layouts();
  await alice.run(() => {
    const { card } = object.value;
    for (let n = 0; n < 100; n++) {
      const cell = document.body.appendChild(document.createElement(n % 2 ? "input" : "textarea"));
      syncline.bindInput(cell, card, "title")();
      const end = syncline.bindInput(cell, card, "city");
      if (cell.localName === "textarea") end();
    }
    // The bindings' timers run in this task, so that no frame is drawn between them.
    const [{ setTimeout }, timers] = [window, []];
    window.setTimeout = (run) => timers.push(run);
    card.city = "Lima";
    window.setTimeout = setTimeout;
    for (const run of timers) run();
  });
  const count = (await layouts()) - before;
  assert.ok(count <= 5, `${count} layouts`);
  assert.equal(await alice.run(() => document.body.lastChild.value), "Lima");
});

test("a focused <input> keeps its scroll position at a remote edit", async () => {
  const title = "word ".repeat(50);
  await bind({ title: text(title) });
  await alice.run(() => (field.scrollLeft = 100));
  await bob.type("x");
  await alice.shows(`${title}|x`);
  assert.equal(await alice.run(() => field.scrollLeft), 100);
});

for (const place of ["the shadow root", "a template", "the document"]) {
  test(`a reset in a shadow root keeps the text of a field that was bound in ${place}`, async (t) => {
    await bind({ title: text("plan") });
    t.after(() => alice.run(() => delete window.field));
    await alice.run(async (where) => {
      unbind();
      const { form } = (window.field = document.querySelector("input"));
      const root = document.body.appendChild(document.createElement("div")).attachShadow({ mode: "closed" });
      form.onreset = (event) => event.stopPropagation();
      ({ "the shadow root": root, "a template": new DocumentFragment() })[where]?.append(form);
      window.unbind = syncline.bindInput(field, object.value.card, "title");
      root.append(form);
      await new Promise((resolve) => setTimeout(resolve));
      field.focus();
      form.reset();
    }, place);
    if (place !== "the document") await alice.shows("plan|");
    await alice.press("End");
    await alice.type("!");
    await stores("plan!");
  });
}

test("the undo and redo keys follow the keyboard layout", async () => {
  await bind({ title: "plan" });
  await alice.confirm("s");
  for (const [layout, key, code, keyCode, expected, shiftKey] of [
    ["Russian", "я", "KeyZ", 90, "plan"],
    ["Russian", "н", "KeyY", 89, "plans"],
    ["German", "z", "KeyY", 90, "plan"],
    ["Arabic", "~", "KeyZ", 90, "plans", true],
    ["Dvorak", ";", "KeyZ", 186, "plans"],
    ["French", "w", "KeyZ", 87, "plans"],
    ["Greek, without a keyCode", "ζ", "KeyZ", 0, "plan"],
  ]) {
    await alice.run((keys) => field.dispatchEvent(new KeyboardEvent("keydown", keys)), { key, code, keyCode, shiftKey, ctrlKey: true });
    assert.equal(await alice.run(() => field.value), expected, `${layout}: ${key}`);
  }
});

test("a wrong element, record, option or member gives a clear error", async () => {
  await bind({ title: 7, tags: [] });
  await alice.type("x");
  assert.deepEqual(await alice.run(() => [errors, object.value.card.title]), [[422], 7]);
  await assert.rejects(alice.run(() => syncline.bindInput(document.body, object.value, "title")), /expects a <textarea>/);
  await assert.rejects(alice.run(() => syncline.bindInput(field, object.toJSON(), "title")), /not an array or a copy/);
  await assert.rejects(alice.run(() => syncline.bindInput(field, object.value.card.tags, 0)), /not an array or a copy/);
  await assert.rejects(alice.run(() => syncline.bindInput(field, object.value, "title", { redo: true })), /unknown option "redo"/);
});
