// Open editors accept a revert, and an earlier reading that is written back, also as Markdown.
//
// A user makes random edits, and the hub then returns to an earlier state. The editor must show that
// state without its binding repairing anything. Some seeds compact the object first, and in some a
// second user types elsewhere meanwhile.
import { window } from "../../editors/dom.mjs"; // first: editors look for a page when they are loaded
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import test from "node:test";
import * as Y from "yjs";
import { JupyterUser } from "../../editors/users/jupyter.mjs";
import { LexicalUser } from "../../editors/users/lexical.mjs";
import { QuillUser } from "../../editors/users/quill.mjs";
import { TiptapUser } from "../../editors/users/tiptap.mjs";
import { TldrawUser } from "../../editors/users/tldraw.mjs";
import { FOOTER } from "../../editors/users/words.mjs";
import { Chance } from "../../property/support.mjs";
import { until } from "../../support/until.mjs";
import { yWebsocket } from "../support/providers.mjs";
import { startHub, temporaryDirectory } from "../support/support.mjs";

const USERS = { Lexical: LexicalUser, Tiptap: TiptapUser, Quill: QuillUser, tldraw: TldrawUser, Jupyter: JupyterUser };
const { SYNCLINE_SEED, SYNCLINE_FIRST_SEED = 1, SYNCLINE_SEEDS = 30 } = process.env;
const SEEDS = SYNCLINE_SEED ? [Number(SYNCLINE_SEED)] : Array.from({ length: SYNCLINE_SEEDS }, (_, i) => Number(SYNCLINE_FIRST_SEED) + i);

const config = join(temporaryDirectory(), "hub.json");
writeFileSync(config, JSON.stringify({ history: ["**"] }));
const hub = await startHub({ more: ["--config", config] });
test.after(async () => {
  window.close();
  assert.equal((await hub.stop()).status, 0, hub.stderr);
});

async function rest(method, route, body) {
  const url = `http://127.0.0.1:${hub.port}/api/v1/objects${route}${route.includes("?") ? "&" : "?"}identity=hyperty://example.org/owner`;
  const response = await fetch(url, { method, body: typeof body === "string" ? body : JSON.stringify(body) });
  const bytes = Buffer.from(await response.arrayBuffer());
  assert.ok(response.ok, `${method} ${route}: ${bytes}`);
  return bytes;
}

/** Yjs itself removes redundant format marks after a remote change. That is no repair. */
function changesContent(transaction) {
  let changes = [...transaction.afterState].some(([client, clock]) => clock !== transaction.beforeState.get(client));
  Y.iterateDeletedStructs(transaction, transaction.deleteSet, ({ content }) => (changes ||= !(content instanceof Y.ContentFormat)));
  return changes;
}

/** An editor with its own document and connection. */
class Page {
  /** Updates that the binding made by itself. */
  repairs = 0;
  #isEditing = false;

  constructor(t, User, room) {
    this.room = room;
    this.provider = yWebsocket(t, hub.url, room);
    this.user = new User(this.provider.doc, this.provider);
    t.after(() => this.user.destroy?.());
    this.provider.doc.on("afterTransaction", (transaction) => {
      if (transaction.local && !this.#isEditing && changesContent(transaction)) this.repairs++;
    });
  }

  act(action) {
    this.#isEditing = true;
    const result = action(this.user);
    this.#isEditing = false;
    return result;
  }

  async sync() {
    const hasHubsState = async () => {
      const stored = new Y.Doc();
      Y.applyUpdate(stored, await rest("GET", `/${this.room}/update`));
      return Y.equalSnapshots(Y.snapshot(stored), Y.snapshot(this.provider.doc));
    };
    await until(async () => this.provider.synced && (await hasHubsState()), "the editor and the hub to agree");
    return this;
  }
}

/** Shows a value with its stored kinds. */
function typed(value) {
  if (value instanceof Y.Text) return { "Y.Text": value.toString() };
  if (value instanceof Y.Array) return { "Y.Array": value.map(typed) };
  if (value instanceof Y.Map) return { "Y.Map": Object.fromEntries([...value].map(([key, member]) => [key, typed(member)])) };
  return value;
}

/** JSON without its quotes, and without Lexical's default properties. */
const brief = (value) => JSON.stringify(value, (key, member) => (key.startsWith("__") && !member ? undefined : member)).replaceAll('"', "");

/** Runs one seed, and adds each step to `script`. */
async function play(t, User, room, chance, script) {
  const { query, normalize = (reading) => reading } = User;
  const read = async () => JSON.parse(await rest("GET", `/${room}/data?${query}`));
  // An editor's reading shows its kinds; JSON does not.
  const stateOf = async ({ user }) => ({ shown: user.content(), stored: normalize(await read()), kinds: user.root && normalize(user.root.map(typed)) });
  const editSome = async (least, most) => {
    for (let count = chance.from(least, most); count > 0; count--) script.push(page.act((user) => user.edit(chance)));
    await page.sync();
  };

  await rest("POST", "", { url: room, access: "open" });
  let page = await new Page(t, User, room).sync();
  page.act((user) => user.begin());
  await editSome(0, 6);
  const [reading, { last: version }] = [await read(), JSON.parse(await rest("GET", `/${room}/history`))];
  // A binding does not share every property that its editor shows, so a second editor says what is wanted.
  let wanted = JSON.stringify(await stateOf(await new Page(t, User, room).sync().then(disconnect)));
  const markdownRoute = User.hasMarkdown && `/${room}/data?${query.replace(/as=\w+/, "as=markdown")}`;
  const markdown = markdownRoute && String(await rest("GET", markdownRoute));
  script.push("REMEMBER");
  await editSome(1, 6);

  if (chance.chance(0.3)) {
    script.push("COMPACT");
    await rest("POST", `/${room}/compact`);
    await until(() => page.provider.closes.includes(4410), "the close code 4410");
    disconnect(page);
    page = await new Page(t, User, room).sync();
    await editSome(0, 2);
  }
  const watcher = await new Page(t, User, room).sync();
  const isTyping = chance.chance(0.5);
  if (isTyping) {
    script.push("TYPE ELSEWHERE");
    disconnect(watcher).act((user) => user.typeInFooter(" typed"));
    wanted = wanted.replaceAll(FOOTER, `${FOOTER} typed`);
  }

  page.repairs = watcher.repairs = 0;
  script.push(chance.pick(["REVERT", "WRITE BACK", ...(markdown ? ["WRITE MARKDOWN"] : [])]));
  const before = await read();
  if (script.at(-1) === "REVERT") await rest("POST", `/${room}/revert`, { at: version });
  else if (script.at(-1) === "WRITE BACK") await rest("PUT", `/${room}/data?${query}`, reading);
  else await rest("PUT", markdownRoute, markdown);
  await page.sync();
  if (isTyping) watcher.provider.connect();
  await watcher.sync();
  await page.sync();

  t.evidence = `from ${brief(before)}\nto ${brief(reading)}`;
  assert.equal(page.repairs + watcher.repairs, 0, "a binding repaired the document");
  if (script.at(-1) === "WRITE MARKDOWN") {
    assert.equal(String(await rest("GET", markdownRoute)), isTyping ? markdown.replace(FOOTER, `${FOOTER} typed`) : markdown);
    return assert.deepEqual(watcher.user.content(), page.user.content());
  }
  assert.deepEqual(JSON.parse(JSON.stringify(await stateOf(watcher))), JSON.parse(wanted));
  assert.deepEqual(JSON.parse(JSON.stringify(await stateOf(page))), JSON.parse(wanted));
}

function disconnect(page) {
  page.provider.disconnect();
  return page;
}

for (const [name, User] of Object.entries(USERS)) {
  test(`${name} shows an earlier state that is restored while it is open`, async () => {
    const failed = [];
    for (const seed of SEEDS) {
      const [script, cleanups] = [[], []];
      const scope = { after: (cleanup) => cleanups.unshift(cleanup) };
      await play(scope, User, `${name}-${seed}`, new Chance(seed), script).catch((error) => {
        failed.push(seed);
        console.log(`${name}, seed ${seed}: ${script.join(", ")}\n${error.message}\n${scope.evidence ?? error.stack}`);
        console.log(`repeat: SYNCLINE_SEED=${seed} node --test-name-pattern=${name} ${process.argv.slice(1).join(" ")}\n`);
      });
      for (const cleanup of cleanups) cleanup();
    }
    console.log(`${name}: ${SEEDS.length - failed.length} of ${SEEDS.length} seeds passed`);
    assert.deepEqual(failed, []);
  });
}
