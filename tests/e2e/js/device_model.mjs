// Compares the lists, counts and searches of a device with the hub's answers, through edits, offline periods, deletions,
// changes of rights, kills and a second tab. SYNCLINE_SEEDS and SYNCLINE_FIRST_SEED choose the runs.
import assert from "node:assert/strict";
import process from "node:process";
import test from "node:test";
import { Chance } from "../../property/support.mjs";
import { becomes } from "../../support/until.mjs";
import { DiskDevice } from "../support/disk_device.mjs";
import { startHub, syncer, unique } from "../support/support.mjs";

const STEPS = 40;
const ANN = "hyperty://example.org/ann";
const ALL = { effect: "allow", actions: ["read", "subscribe", "write", "delete", "administer"], who: "*" };
const RIGHTS = {
  whole: { rules: [ALL] },
  partial: { rules: [ALL, { effect: "deny", actions: ["read"], who: ANN, path: "/secret" }] },
  none: { rules: [ALL, { effect: "deny", actions: ["read", "subscribe"], who: ANN }] },
};

const hub = await startHub();
const alice = syncer(hub, "alice");
/** Without a storage, `readList` gives the hub's answer. */
const witness = syncer(hub, "ann");
test.after(() => Promise.all([alice.close(), witness.close()]).then(() => hub.stop()));
console.warn = () => {};

const summary = ({ entries, more, total }) => ({ entries: entries.map(({ url, value, about }) => ({ url, value, version: about.version })), more, total });
const ifRefused = (error) => assert.ok([403, 404, 409, 410, 503].includes(error.code), error);

class Run {
  script = [];
  /** By tab: `{ options, list, mirror }`. A mirror is built from the steps of `diff` alone. */
  lists = new Map();
  holds = [];
  urls = [];

  constructor(seed) {
    Object.assign(this, { chance: new Chance(seed), folder: unique(), device: new DiskDevice(hub, "ann"), keeps: seed % 4 > 0 });
    this.glob = `${this.folder}/*`;
  }

  async play() {
    for (let count = 0; count < 10; count++) await this.createAtHub();
    await this.device.setOnline(true);
    await this.openTab();
    await this.audit();
    for (let step = 0; step < STEPS; step++) {
      const name = this.chance.weighted([
        [4, "edit"], [2, "create"], [1, "remove"], [2, "hold"], [1, "release"], [3, "watch"], [1, "unwatch"],
        [4, "editAtHub"], [1, "createAtHub"], [1, "removeAtHub"], [3, "setRights"],
        [3, "switchNetwork"], [2, "kill"], [1, "secondTab"], [2, "audit"], [this.keeps ? 1 : 0, "workOffline"],
      ]);
      const [tab, url] = [this.chance.pick(this.device.tabs), this.chance.pick(this.urls)];
      this.script.push(`${name} ${url.slice(this.folder.length)} in tab ${this.device.tabs.indexOf(tab)}`);
      await this[name](tab, url);
      for (const { list, mirror } of [...this.lists.values()].flat()) assert.deepEqual(mirror, list.entries);
    }
    await this.audit();
  }

  draw(key) {
    const { chance } = this;
    if (key === "title") return chance.pick(["Roof leaks", "Café door", "roof tiles", "東京都", "Wall"]);
    return key === "status" ? chance.pick(["open", "done"]) : chance.below(6);
  }

  record() {
    return Object.fromEntries(["title", "status", "n", "secret"].map((key) => [key, this.draw(key)]));
  }

  query() {
    const { chance } = this;
    return {
      only: chance.pick([[], ["/title"], ["/n", "/secret"]]),
      where: chance.pick([{}, { "/status": "open" }, { "/n": { less_than: 3 } }, { "/secret": { exists: false } }]),
      order: chance.pick([[], ["/title"], ["-/n"], ["-created_ms"]]),
      search: chance.pick(["", "", "roo", "cafe", "京都"]),
      limit: chance.pick([2, 4, 100]),
      count: true,
    };
  }

  async openTab() {
    const tab = await this.device.open();
    this.lists.set(tab, []);
    if (this.keeps) await this.watch(tab, null, { only: ["/title"], keep: true });
    await this.watch(tab);
    return tab;
  }

  async watch(tab, _url, options = this.query()) {
    this.script.push(`  ${JSON.stringify(options)}`);
    const list = await tab.watchList(this.glob, options);
    const mirror = [...list.entries];
    list.on("diff", (steps) => {
      for (const { entry, from, to } of steps) {
        if (from !== null) mirror.splice(from, 1);
        if (to !== null) mirror.splice(to, 0, entry);
      }
    });
    this.lists.get(tab).push({ options, list, mirror });
    return this.lists.get(tab).at(-1);
  }

  unwatch(tab) {
    if (this.lists.get(tab).length > 1) this.lists.get(tab).pop().list.close();
  }

  async edit(tab, url) {
    const key = this.chance.pick(["title", "status", "n"]);
    const value = this.draw(key);
    const failures = await tab.change([url, this.chance.pick(this.urls)], (issue) => void (issue[key] = value));
    for (const { error } of failures) ifRefused(error);
  }

  async create(tab) {
    this.urls.push(`${this.folder}/${this.urls.length}`);
    await tab.create(this.urls.at(-1), this.record(), { access: RIGHTS.whole });
    await tab.save();
  }

  /** Offline, only an object that the hub has listed can be deleted. */
  async remove(tab, url) {
    const isListed = this.lists.get(tab).some(({ list }) => list.entries.some((entry) => entry.url === url));
    if (isListed && Number(url.split("/").at(-1)) < 10) await tab.delete(url).catch(ifRefused);
  }

  async hold(tab, url) {
    if (this.device.isOnline) await tab.hold(url).then((hold) => this.holds.push({ tab, hold }), ifRefused);
  }

  release() {
    return this.holds.shift()?.hold.release();
  }

  editAtHub(_tab, url) {
    const key = this.chance.pick(["title", "status", "n", "secret"]);
    return alice.edit(url, [{ op: "set", pointer: `/${key}`, value: this.draw(key) }]).catch(ifRefused);
  }

  async createAtHub() {
    this.urls.push(`${this.folder}/${this.urls.length}`);
    await alice.create(this.urls.at(-1), this.record(), { access: RIGHTS.whole });
    await alice.unsubscribe(this.urls.at(-1));
  }

  removeAtHub(_tab, url) {
    return alice.delete(url).catch(ifRefused);
  }

  setRights(_tab, url) {
    const name = this.chance.pick(Object.keys(RIGHTS));
    this.script.push(`  ${name}`);
    return alice.setAccess(url, RIGHTS[name]).catch(ifRefused);
  }

  switchNetwork() {
    return this.device.setOnline(!this.device.isOnline);
  }

  kill(tab) {
    this.device.kill(tab);
    this.lists.delete(tab);
    this.holds = this.holds.filter((each) => each.tab !== tab);
    return this.openTab();
  }

  async secondTab() {
    if (this.device.tabs.length < 2) await this.openTab();
  }

  async ask({ keep = false, ...options }) {
    return summary(await witness.readList(this.glob, { ...options, versions: keep }));
  }

  async audit() {
    await this.device.setOnline(true);
    await Promise.all(this.device.tabs.map((tab) => tab.flush().catch(ifRefused)));
    for (const { options, list } of [...this.lists.values()].flat()) {
      const expected = { options, ...(await this.ask(options)), complete: true, confirmed: true };
      expected.kept = options.keep ? expected.entries.length : 0;
      await becomes(() => ({ options, ...summary(list), complete: list.complete, confirmed: list.confirmed, kept: list.kept }), expected);
    }
  }

  /** While only this user works, each new query must already show what the hub will answer. */
  async workOffline(tab, url) {
    await this.audit();
    await Promise.all(this.device.tabs.map((each) => each.save()));
    await this.device.setOnline(false);
    const listed = this.lists.get(tab)[0].list.entries.map((entry) => entry.url);
    const edited = listed.filter(() => this.chance.chance(0.3));
    assert.deepEqual(await tab.change(edited, (issue) => void Object.assign(issue, { title: this.draw("title"), n: this.draw("n") })), []);
    await this.create(tab);
    await this.remove(tab, url);
    if (this.chance.chance(0.5)) tab = await this.kill(tab);
    const shown = [];
    for (let count = 0; count < 4; count++) {
      const options = this.query();
      shown.push({ options, ...summary(await tab.readList(this.glob, options)) });
    }
    await this.audit();
    for (const offline of shown) assert.deepEqual(offline, { options: offline.options, ...(await this.ask(offline.options)) });
  }
}

const first = Number(process.env.SYNCLINE_FIRST_SEED ?? 1);
for (let seed = first; seed < first + Number(process.env.SYNCLINE_SEEDS ?? 12); seed++) {
  test(`a device shows the hub's answers, seed ${seed}`, async () => {
    const run = new Run(seed);
    try {
      await run.play();
    } catch (error) {
      console.log(`seed ${seed}:\n${run.script.join("\n")}`);
      throw error;
    } finally {
      run.device.stop();
    }
  });
}
