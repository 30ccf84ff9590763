// Four editors in Chromium are bound once. Two users with tokens type through rejections, merges and outages.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { resolve } from "node:path";
import test from "node:test";
import { build } from "esbuild";
import * as Y from "yjs";
import { until } from "../../support/until.mjs";
import { launchChromium } from "../support/browser.mjs";
import { tokenIssuer } from "../support/providers.mjs";
import { startHub, syncer, unique } from "../support/support.mjs";

/** The root of each editor in tests/editors/pages. */
const ROOTS = { tiptap: "default", quill: "quill", codemirror: "codemirror", lexical: "root" };

const { keyFile, tokenOf } = tokenIssuer();
const server = createServer((_, response) => response.end('<!doctype html><meta charset="utf-8"><div id="editor"></div>'));
await once(server.listen(0, "127.0.0.1"), "listening");
const origin = `http://127.0.0.1:${server.address().port}`;
const hub = await startHub({ more: ["--auth", keyFile, "--origin", origin] });
const owner = syncer(hub, "owner", { token: tokenOf("owner", "admin", 3600) });
const browser = await launchChromium();
test.after(async () => {
  await Promise.all([browser.close(), owner.close()]);
  server.close();
  await hub.stop();
});

/** The page's script. Its global `app` lets the test cut the connection. */
async function bundle(editor) {
  const contents = `
    import { editorDocument, Syncer } from "@syncline/client";
    import { bind } from "./tests/editors/pages/${editor}.mjs";

    const app = (globalThis.app = { rebuilds: 0, isOffline: false });
    class Socket extends WebSocket {
      constructor(...given) {
        app.socket = super(...given);
        if (app.isOffline) this.close();
      }
    }
    app.open = async ({ url, token, page, name }) => {
      app.syncer = new Syncer({ url, token, WebSocket: Socket });
      app.page = await app.syncer.subscribe(page);
      app.page.on("rejected", () => {});
      app.page.on("rebuilt", () => ++app.rebuilds);
      app.editor = bind(document.querySelector("#editor"), editorDocument(app.page), name);
      app.input = document.querySelector("[contenteditable]");
    };`;
  const { outputFiles } = await build({ stdin: { contents, resolveDir: resolve() }, bundle: true, write: false });
  return outputFiles[0].text;
}

class User {
  errors = [];

  static async open(t, script, page, name, role = "editor") {
    const user = Object.assign(new User(), { name, page, tab: await browser.newPage() });
    t.after(() => user.tab.close());
    user.tab.on("pageerror", (error) => user.errors.push(error.stack));
    user.tab.on("console", (message) => /syncline|yjs/i.test(message.text()) && user.errors.push(message.text()));
    await user.setRole(role);
    await user.tab.goto(origin);
    await user.tab.addScriptTag({ content: script });
    await user.tab.evaluate((options) => globalThis.app.open(options), { url: hub.url, token: tokenOf(name, "writer", 3600), page: page.url, name });
    await user.flush();
    return user;
  }

  /** Runs `body(app)` in the page. */
  run(body) {
    return this.tab.evaluate(`(${body})(app)`);
  }

  setRole(role) {
    return owner.setMember(this.page.url, `hyperty://example.org/${this.name}`, role);
  }

  waitFor(body) {
    return until(() => this.run(body), `${this.name}: ${body}`);
  }

  flush() {
    return this.run((app) => app.page.flush());
  }

  text() {
    return this.run((app) => app.editor.text());
  }

  type(text) {
    return this.tab.keyboard.type(text);
  }

  /** ProseMirror undoes a move of the caret to the start for 200 ms after it gets the focus. */
  async focus() {
    await this.tab.click("[contenteditable]");
    await this.run(() => new Promise((done) => setTimeout(done, 250)));
  }

  /** Moves the caret, and waits until the editor has published its place. */
  async move(key) {
    const presence = () => this.run((app) => JSON.stringify(app.page.awareness.getLocalState()));
    const before = await presence();
    await this.tab.keyboard.press(key);
    await until(async () => (await presence()) !== before, `the caret after ${key}`);
  }

  async goOffline() {
    await this.run((app) => ((app.isOffline = true), app.socket.close()));
    await this.waitFor((app) => app.syncer.state !== "connected");
  }

  goOnline() {
    return this.run((app) => ((app.isOffline = false), app.syncer.reconnect()));
  }

  async shows(text) {
    await until(async () => (await this.text()) === text, text).catch(() => {});
    assert.equal(await this.text(), text, `${this.name}'s editor`);
  }

  /** Presses `keys` until the editor shows `text`. On a slow machine, a run of typing is several undo steps. */
  async pressUntil(keys, text) {
    for (let presses = 0; presses < 20 && (await this.text()) !== text; ++presses) await this.tab.keyboard.press(keys);
    assert.equal(await this.text(), text, `after ${keys}`);
  }
}

/** The characters of a root, in the owner's copy. */
function charactersOf(type) {
  let text = "";
  for (let item = type._start; item; item = item.right) {
    if (item.deleted) continue;
    if (item.content instanceof Y.ContentString) text += item.content.str;
    if (item.content instanceof Y.ContentType) text += charactersOf(item.content.type);
  }
  return text;
}

const createPage = () => owner.create(unique(), { title: "Plan" }, { access: "members", schema: { properties: { title: { maxLength: 8 } } } });

/** Bob types `typed` during each. Ann may type a `prefix`. */
const EVENTS = {
  "a rejected title": {
    typed: "one two",
    async play({ bob }) {
      await bob.type("one");
      await bob.run((app) => void app.page.data.set("title", "A title that is too long"));
      await bob.type(" two");
    },
  },
  "a lost role": {
    typed: " three",
    async play({ bob }) {
      await bob.type(" three");
      await bob.flush();
      await bob.setRole("viewer");
      await bob.type(" lost");
      await bob.flush();
      await bob.setRole("editor");
      await bob.waitFor((app) => app.page.mayWrite === "all");
    },
  },
  "a merge": {
    typed: " four five",
    async play({ ann, bob }) {
      await bob.goOffline();
      for (const user of [ann, bob]) await user.run((app) => void (app.page.value.tags ??= []).push("new"));
      await ann.flush();
      await bob.type(" four");
      await bob.goOnline();
      await bob.type(" five");
    },
  },
  "an offline period with a rejection": {
    typed: " six seven",
    prefix: "Ann: ",
    async play({ ann, bob }) {
      await bob.goOffline();
      await bob.run((app) => void app.page.data.set("title", "A title that is too long"));
      await bob.type(" six");
      await ann.type("Ann: ");
      await ann.flush();
      await bob.goOnline();
      await bob.type(" seven");
    },
  },
};

for (const [editor, root] of Object.entries(ROOTS)) {
  test(`${editor} keeps its focus, caret, undo and text`, async (t) => {
    const [script, page] = [await bundle(editor), await createPage()];
    const ann = await User.open(t, script, page, "ann");
    await ann.focus();
    await ann.type("<>");
    await ann.move("Home");
    await ann.flush();
    const bob = await User.open(t, script, page, "bob");
    await bob.shows("<>");
    await bob.focus();
    await bob.tab.keyboard.press("End");
    await bob.type("#");
    await bob.move("ArrowLeft");

    async function allShow(text) {
      for (const user of [bob, ann]) await user.shows(text);
      await until(() => charactersOf(page.doc.get(root)).trimEnd() === text, `the hub to have ${text}`);
    }

    // Bob's caret stays before "#". `stages` has what is left of it after each event, without Ann's prefix.
    const stages = ["<>"];
    let prefix = "";
    for (const [event, { typed, play, ...more }] of Object.entries(EVENTS)) {
      const rebuilds = await bob.run((app) => (app.editor.endStep(), app.rebuilds));
      await play({ ann, bob });
      await bob.flush();
      assert.ok((await bob.run((app) => app.rebuilds)) > rebuilds, `no rebuild at ${event}`);
      assert.ok(await bob.run((app) => document.activeElement === app.input), `the focus is lost at ${event}`);
      await bob.type(",");
      prefix = more.prefix ?? prefix;
      stages.push(`${stages.at(-1)}${typed},`);
      await allShow(`${prefix}${stages.at(-1)}#`);
      // Each sees the other's caret, and not their own.
      for (const user of [ann, bob]) await user.waitFor((app) => document.querySelectorAll(app.editor.carets).length === 1);
    }

    await bob.run(async (app) => {
      for (const edit of app.page.rejected) if (edit.error.code !== 422) await app.syncer.resume(edit);
    });
    // The resumed keys are no step of the editor, so its undo leaves them.
    const textAt = (stage) => `${prefix}${stage < 2 ? `${stages[stage]} lost` : stages[stage].replace(" three", " three lost")}#`;
    await allShow(textAt(4));
    for (const [keys, stage] of [...[3, 2, 1, 0].map((each) => ["Control+z", each]), ["Control+y", 1]]) {
      await bob.pressUntil(keys, textAt(stage));
      await allShow(textAt(stage));
    }
    assert.deepEqual([...ann.errors, ...bob.errors], []);
  });
}

test("a viewer's Tiptap follows a page that ends with a list, without a rejection", async (t) => {
  const page = await createPage();
  const write = (title) => owner.edit(page.url, [{ op: "set", pointer: "", value: `${title}\n\n- timber\n` }], { as: "markdown", editor: "tiptap" });
  await write("Monday");
  const script = await bundle("tiptap");
  const bob = await User.open(t, script, page, "bob", "viewer");
  // Another user's presence makes StarterKit append its paragraph.
  await User.open(t, script, page, "carl", "viewer");
  await bob.waitFor((app) => app.input.lastElementChild.tagName === "P");
  await write("Tuesday");
  await bob.waitFor((app) => app.editor.text().startsWith("Tuesday"));
  await bob.flush();
  assert.deepEqual([await bob.run((app) => [app.rebuilds, app.page.rejected.length]), bob.errors], [[0, 0], []]);
});
