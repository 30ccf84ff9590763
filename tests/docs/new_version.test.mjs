// Runs the recipes of the new-version guide in each situation, and checks the hub and the reports afterwards.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { resolve } from "node:path";
import test from "node:test";
import { promisify } from "node:util";
import { command, startHub, syncer, temporaryDirectory, unique, within } from "../e2e/support/support.mjs";
import { blocksOf, newBrowser, runBlock, SITUATIONS } from "./situations.mjs";

const blocks = (heading, language = "js") => blocksOf("new-version", heading, language);
const [, CREATE, EDIT, OLD_TAB] = blocks("Version 1");
const [ADD_FIELD] = blocks("Add a field", "sh");
const [MIGRATE] = blocks("Rename or retype a field");
const [RECEIVE] = blocks("Receive the offline edits");

const hub = await startHub();
const owner = syncer(hub, "ann", { appVersion: 2 });
test.after(() => Promise.all([owner.close(), hub.stop()]));

function addMember(url) {
  const script = `syncline() { "${resolve(command)}" "$@" --hub ${hub.url}; }\n${ADD_FIELD.replaceAll("comm://example.org/boards/*", url)}`;
  return promisify(execFile)("bash", ["-ec", script], { cwd: temporaryDirectory() });
}

/** The page of a recipe that goes on running when the recipe closes its syncer. */
const keptOpen = (page) =>
  new Proxy(page, { get: (_, name) => (name === "close" ? () => page.save() : page[name].bind(page)) });

async function migrate(t, { user, reloads, tab }, hasLiveTitle) {
  t.mock.method(console, "warn", () => {});
  const url = unique();
  const printed = [];
  const run = (code, start) => runBlock(code, { url, start, console: { log: (line) => printed.push(line) } });
  const online = (_, appVersion) => {
    const program = syncer(hub, "ann", { appVersion });
    t.after(() => program.close());
    return program;
  };
  await run(CREATE, online);
  await owner.setAccess(url, "open");
  if (hasLiveTitle) await owner.edit(url, [{ op: "replace", pointer: "/title", value: { $type: "text", text: "Shed" } }]);

  // A page that never reloads must be the new version already.
  const openTab = newBrowser(t, hub);
  const tabs = [openTab(user, { appVersion: reloads ? 1 : 2 }), ...(tab ? [openTab(user, { appVersion: 2 })] : [])];
  for (const each of tabs) {
    await each.goOnline();
    await (await each.subscribe(url)).flush();
    await each.goOffline();
  }
  await run(EDIT, () => (reloads ? tabs[0] : keptOpen(tabs[0])));

  const oldTab = online("tab", 1);
  await run(OLD_TAB, () => oldTab);
  const ended = (await oldTab.subscribe(url)).once("ended");
  await addMember(url);
  await run(MIGRATE, online);
  assert.equal((await within(ended, "the end of the old tab")).reason, "upgrade_required");

  if (tab === "online") await tabs[1].goOnline();
  const page = reloads ? openTab(user, { appVersion: 2 }) : tabs[0];
  printed.length = 0;
  await page.goOnline();
  await run(RECEIVE, () => keptOpen(page));
  if (tab === "offline") await tabs[1].goOnline();

  assert.deepEqual(await owner.read(url), { name: "Shed", tasks: [], effort: 3, done: true });
  assert.equal(printed.pop(), true);
  const contentOf = (writes) => writes.flatMap(({ path, value, inserted }) => [value ?? inserted].flat().map((each) => `${path} ${each}`));
  const expected = ["hours 4", "title Barn", "todos Paint"];
  assert.deepEqual(contentOf(printed.flatMap((line) => JSON.parse(line))).sort(), expected);
  // No tab has reported an edit a second time.
  await Promise.all([page, ...tabs.slice(1)].map((each) => each.save()));
  assert.deepEqual(contentOf((await openTab(user).rejected()).flatMap(({ writes }) => writes)).sort(), expected);
  assert.deepEqual(await owner.rejected(), []);
}

for (const [name, situation] of Object.entries(SITUATIONS)) {
  test(`a migration reports the old shape's edits and keeps the others: ${name}`, (t) => migrate(t, situation, false));
  test(`a migration reports the typing in a live title: ${name}`, (t) => migrate(t, situation, true));
}
