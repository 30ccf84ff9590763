// Runs the listener of rejected-edits.md in each situation, for a user whose work a sort and a removal overtake.
import assert from "node:assert/strict";
import test from "node:test";
import { startHub, syncer, syncerDefaults, unique } from "../e2e/support/support.mjs";
import { blocksOf, newBrowser, runBlock, SITUATIONS } from "./situations.mjs";

syncerDefaults.strictLists = false;

const [LISTENER] = blocksOf("rejected-edits", "Resume edits of a moved record", "js");
const hub = await startHub();
const owner = syncer(hub, "ann");
test.after(() => Promise.all([owner.close(), hub.stop()]));

/** With `opensLate`, the reloaded page has sent its stored edits before it opens the object. */
async function overtake(t, { user, reloads, tab, opensLate }) {
  const warn = t.mock.method(console, "warn", () => {});
  const items = ["tea", "rice", "milk", "jam", "salt"].map((id) => ({ id, notes: [] }));
  const list = await owner.create(unique(), { items, shops: [] }, { access: "open" });
  const open = async (page) => {
    const object = await page.subscribe(list.url);
    await runBlock(LISTENER, { object, syncer: page });
    return object;
  };
  const openTab = newBrowser(t, hub);
  const tabs = [openTab(user), ...(tab ? [openTab(user)] : [])];
  const copies = [];
  for (const each of tabs) {
    await each.goOnline();
    copies.push(await open(each));
    await copies.at(-1).flush();
    await each.goOffline();
  }
  copies[0].value.items.splice(1, 2);
  for (const item of copies[0].value.items) item.notes.push("bought");
  copies[0].value.shops.push("market");
  await tabs[0].save();
  if (reloads) await tabs[0].close();

  list.transact(() => list.value.items.pop());
  list.transact(() => list.value.items.reverse());
  list.transact(() => delete list.value.shops);
  await list.flush();

  if (tab === "online") await tabs[1].goOnline();
  if (reloads) tabs[0] = openTab(user);
  if (opensLate) await tabs[0].goOnline();
  if (reloads) copies[0] = await open(tabs[0]);
  for (const each of tabs) await each.goOnline();
  // A call of `resume` waits for the earlier ones of all tabs.
  const [kept] = copies[0].rejected.filter(({ writes }) => writes[0].path[0] === "shops");
  await assert.rejects(tabs[0].resume(kept), { code: 404 });
  for (const each of tabs) await each.flush();

  const bought = ["jam", "tea", "salt"].map((id) => ({ id, notes: ["bought"] }));
  const byId = (a, b) => a.id.localeCompare(b.id);
  const content = await owner.read(list.url);
  assert.deepEqual({ ...content, items: content.items.sort(byId) }, { items: bought.sort(byId) });
  await Promise.all(tabs.map((each) => each.save()));
  assert.deepEqual((await openTab(user).rejected()).map(({ writes }) => writes.map(({ inserted }) => inserted)), [[["market"]]]);
  assert.ok(warn.mock.callCount() > 0, "the listener logs the edit that it cannot resume");
}

const LATE = { "after a reload that opens the object late": { user: "ann", reloads: true, opensLate: true } };
for (const [name, situation] of Object.entries({ ...SITUATIONS, ...LATE }))
  test(`the guide's listener resumes each overtaken edit once: ${name}`, (t) => overtake(t, situation));
