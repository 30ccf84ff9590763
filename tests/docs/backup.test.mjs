// Runs the runbook's commands for backups and repairs while two users work offline, reload, and use two tabs.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { isDeepStrictEqual } from "node:util";
import { connect, continues, id, startSite, waits } from "../e2e/support/restored_hub.mjs";
import { as, run, temporaryDirectory } from "../e2e/support/support.mjs";
import { until } from "../support/until.mjs";
import { readSteps } from "./steps.mjs";

const [BOARD, PLAN] = ["board", "plan"].map((name) => `comm://example.org/${name}`);
const SCHEMA = { required: ["notes"] };
const HEADINGS = ["Make a backup", "Restore a backup", "Find and repair damage"];
const STEPS = readSteps(readFileSync("docs/guides/runbook.md", "utf8"));
const GUIDE = HEADINGS.flatMap((heading) => STEPS.filter((step) => step.heading === heading).map(({ code }) => code)).join("");
const COMMANDS = [...GUIDE.matchAll(/^syncline ([^#\n]*)/gm)].map(([, line]) => line.trim());
const unused = new Set(COMMANDS);

/** Starts a hub, and returns it with the guide's commands and the checks. */
async function setUp(t) {
  t.mock.method(console, "warn", () => {});
  const [site, folder] = [await startSite(t), temporaryDirectory()];
  const paths = { "/backups/hub.db": join(folder, "hub.db"), "/var/lib/syncline": site.data, "board.json": join(folder, "board.json") };
  writeFileSync(paths["board.json"], '{"notes": ["imported"]}');
  return {
    ...site,

    /** Runs the guide's command that begins with `start`, as Ann. */
    async recipe(start, expectedStatus = 0) {
      const line = COMMANDS.find((each) => each.startsWith(start));
      unused.delete(line);
      const words = line.split(/\s+/).map((word) => paths[word] ?? word);
      const { status, stdout, stderr } = await run([...words, ...(words.includes("--data") ? [] : as("ann"))], site.env);
      assert.equal(status, expectedStatus, stdout + stderr);
    },

    /** Creates an object of Ann's that Bob may edit, and opens it in two tabs of each. */
    async share(url) {
      await site.ask("ann", async (ann) => {
        await ann.create(url, { notes: [] }, { access: "members", schema: SCHEMA });
        await ann.setMember(url, id("bob"), "editor");
      });
      const tabs = [];
      for (const name of ["ann", "ann", "bob", "bob"]) tabs.push(await this.open(name, url));
      return tabs;
    },

    async open(name, url, options) {
      const tab = await site.tab(name, options);
      tab.object = await tab.open(url);
      tab.object.on("rejected", () => {});
      tab.note = (text) => (tab.object.value.notes.push(text), tab.save());
      tab.reload = () => tab.close().then(() => this.open(name, url, { offline: true }));
      return tab;
    },

    /** Checks that the hub and the tabs have these notes, and that the object has the rights of `share`. */
    async expect(url, notes, tabs) {
      const sorted = [...notes].sort();
      for (const { object } of tabs) await until(() => isDeepStrictEqual([...object.value.notes].sort(), sorted), `${notes} in a tab, not ${object.value.notes}`);
      for (const tab of tabs) await tab.flush();
      const { owner, access, schema, members } = await site.ask("ann", (ann) => ann.describe(url));
      assert.deepEqual([owner, access, schema, members.find(({ identity }) => identity === id("bob")).role], [id("ann"), "members", SCHEMA, "editor"]);
      assert.deepEqual((await site.ask("bob", (bob) => bob.read(url, "/notes"))).sort(), sorted);
      await assert.rejects(site.ask("eve", (eve) => eve.read(url)), { code: 403 });
      for (const tab of tabs) assert.deepEqual(await tab.rejected(), []);
    },
  };
}

/** Each tab writes offline, and the first of each user reloads. Returns the tabs and their notes. */
async function workOffline(tabs) {
  const notes = tabs.map((_, n) => `offline ${n}`);
  for (const [n, tab] of tabs.entries()) await tab.note(notes[n]);
  return [[await tabs[0].reload(), tabs[1], await tabs[2].reload(), tabs[3]], notes];
}

test("after a restore, the tabs send what the backup lacks, under the backup's rights", async (t) => {
  const site = await setUp(t);
  const before = await site.share(BOARD);
  await site.recipe("backup");
  await before[2].note("after the backup");
  await before[2].flush();
  await before[0].setMember(BOARD, id("eve"), "viewer");
  await site.restart(() => site.recipe("restore"));
  const [tabs, notes] = await workOffline(before);
  await Promise.all(tabs.map(connect));
  await site.expect(BOARD, ["after the backup", ...notes], tabs);
});

for (const bobIsFirst of [true, false]) {
  test(`an object that the backup lacks returns with its rights, if ${bobIsFirst ? "Bob" : "Ann"} connects first`, async (t) => {
    const site = await setUp(t);
    await site.ask("ann", (ann) => ann.create(BOARD));
    await site.recipe("backup");
    const before = await site.share(PLAN);
    await before[2].note("after the backup");
    await before[2].flush();
    await site.restart(() => site.recipe("restore"));
    const [tabs, notes] = await workOffline(before);
    const [anns, bobs] = [tabs.slice(0, 2), tabs.slice(2)];
    if (bobIsFirst) {
      await Promise.all(bobs.map(connect));
      for (const { object } of bobs) await waits(object, 404);
      await assert.rejects(site.ask("bob", (bob) => bob.describe(PLAN)), { code: 404 });
    }
    await Promise.all(anns.map(connect));
    await site.recipe("member");
    await Promise.all(bobs.map(connect));
    for (const { object } of bobs) await continues(object);
    await site.expect(PLAN, ["after the backup", ...notes], tabs);

    const reloaded = [];
    for (const tab of tabs) reloaded.push(await tab.reload());
    await site.expect(PLAN, ["after the backup", ...notes], []);
    await reloaded[3].note("later");
    await Promise.all(reloaded.map(connect));
    await site.expect(PLAN, ["after the backup", "later", ...notes], reloaded);
  });
}

test("checking and repairing keep content, rights and offline edits", async (t) => {
  const site = await setUp(t);
  const before = await site.share(BOARD);
  await site.recipe("check --data");
  await site.restart(() => site.recipe("check --repair"));
  const [tabs, notes] = await workOffline(before);
  await Promise.all(tabs.map(connect));
  await site.expect(BOARD, notes, tabs);
});

const DAMAGE = `import sqlite3, sys
with sqlite3.connect(sys.argv[1]) as db:
    db.executescript("update log set crc = crc / 2; update snapshot set crc = crc / 2")`;

for (const command of ["delete", "import"]) {
  test(`after \`${command}\` of a damaged object, each user's offline edits are reported`, async (t) => {
    const site = await setUp(t);
    const before = await site.share(BOARD);
    await site.restart(() => execFileSync("python3", ["-c", DAMAGE, join(site.data, "syncline.db")]));
    const [tabs, notes] = await workOffline(before);
    await site.recipe("check --data", 1);
    await site.recipe(command);
    // A deleted object's `flush` fails.
    await Promise.allSettled(tabs.map(connect));
    for (const [n, tab] of tabs.entries())
      await until(async () => JSON.stringify((await tab.rejected()).map(({ writes }) => writes)).includes(notes[n]), `a report of "${notes[n]}"`);
    const stored = await site.ask("ann", (ann) => ann.read(BOARD).catch(({ code }) => code));
    assert.deepEqual(stored, command === "delete" ? 410 : { notes: ["imported"] });
    if (command === "import") assert.equal((await site.ask("ann", (ann) => ann.describe(BOARD))).owner, id("ann"));
  });
}

test("these tests have run every command of those sections", () => assert.deepEqual([...unused], []));
