// Writing on a device: after a read, with `change` and `hold`, and the order of creations and deletions.
import assert from "node:assert/strict";
import test from "node:test";
import { becomes, until } from "../../support/until.mjs";
import { DiskDevice } from "../support/disk_device.mjs";
import { startHub, syncer, unique } from "../support/support.mjs";

const hub = await startHub();
const alice = syncer(hub, "alice");
test.after(() => alice.close().then(() => hub.stop()));

const access = { rules: [{ effect: "allow", actions: ["read", "subscribe", "write", "delete"], who: "*" }] };
const statuses = ({ entries }) => entries.map(({ value }) => value.status);
const close = (issue) => void (issue.status = "done");
const reopen = [{ op: "set", pointer: "/status", value: "open" }];

/** Alice has `count` open issues, and Ann's device is online. */
async function tracker(t, count) {
  const folder = unique();
  const urls = Array.from({ length: count }, (_, at) => `${folder}/${String(at).padStart(3, "0")}`);
  await Promise.all(urls.map((url) => alice.create(url, { title: "Roof", status: "open" }, { access })));
  const device = new DiskDevice(hub, "ann");
  t.after(() => device.stop());
  await device.setOnline(true);
  return { glob: `${folder}/*`, folder, urls, device, ann: await device.open() };
}

async function keep(ann, glob, options = {}) {
  const list = await ann.watchList(glob, { only: ["/status"], keep: true, ...options });
  await until(() => list.confirmed && list.kept === list.entries.length, "the copies");
  return list;
}

const READS = {
  async "a live list"(ann, url) {
    const list = await ann.watchList(url, { only: ["/status"] });
    await alice.edit(url, reopen);
    await becomes(() => statuses(list), ["open"]);
  },
  async readList(ann, url) {
    await alice.edit(url, reopen);
    assert.deepEqual(statuses(await ann.readList(url, { only: ["/status"] })), ["open"]);
  },
  async read(ann, url) {
    await alice.edit(url, reopen);
    assert.equal(await ann.read(url, "/status"), "open");
  },
  "her own edit": (ann, url) => ann.edit(url, reopen),
};

for (const [name, show] of Object.entries(READS)) {
  test(`a write comes after what ${name} has shown, although the stored copy was older`, async (t) => {
    const { urls: [url], device, ann } = await tracker(t, 1);
    await ann.change(url, close);
    await ann.flush();
    await until(() => !ann.subscriptions.get(url), "a closed copy");
    await show(ann, url);
    await device.setOnline(false);
    await ann.change(url, close);
    await ann.goOnline();
    assert.equal(await alice.read(url, "/status"), "done");
  });
}

test("change edits many closed objects offline in one write, and spares the others if one fails", async (t) => {
  const { glob, folder, urls, device, ann } = await tracker(t, 100);
  const list = await keep(ann, glob);
  await device.setOnline(false);
  const { write } = ann.storage;
  let writes = 0;
  ann.storage.write = (changes) => ((writes += changes.some(({ key }) => key.startsWith("edit/"))), write(changes));
  const failures = await ann.change([...urls, `${folder}/unknown`], (issue, { url }) => {
    close(issue);
    if (url === urls[0]) throw new RangeError("not this one");
  });
  assert.deepEqual(failures.map(({ url, error }) => [url, error.code ?? error.name]), [[urls[0], "RangeError"], [`${folder}/unknown`, 503]]);
  const expected = ["open", ...Array(99).fill("done")];
  assert.deepEqual([statuses(list), writes], [expected, 1]);
  device.kill(ann);
  await (await device.open()).goOnline();
  assert.deepEqual(statuses(await alice.readList(glob, { only: ["/status"] })), expected);
});

test("change throws the failure of a single URL, and refuses an async function", async (t) => {
  const { folder, urls: [url], ann } = await tracker(t, 1);
  await assert.rejects(ann.change(`${folder}/unknown`, close), { code: 404 });
  await assert.rejects(ann.change(url, async (issue) => close(issue)), { code: 400 });
  await assert.rejects(ann.change(url), { code: 400 });
  await ann.flush();
  assert.equal(await alice.read(url, "/status"), "open");
});

test("change fails offline for a partial copy", async (t) => {
  const { urls: [url], device, ann } = await tracker(t, 1);
  await ann.hold(url, { only: ["/title"] });
  await device.setOnline(false);
  await assert.rejects(ann.change(url, close), { code: 503 });
  await device.setOnline(true);
  await ann.change(url, close);
});

test("a copy has its holders' paths, and ends when it is neither held nor subscribed", async (t) => {
  const { urls: [url] } = await tracker(t, 1);
  const bob = syncer(hub, "bob");
  t.after(() => bob.close());
  const first = await bob.hold(url, { only: ["/title"] });
  assert.equal(first.object.value.status, undefined);
  const second = await bob.hold(url, { only: ["/status"] });
  assert.deepEqual({ ...first.object.value }, { title: "Roof", status: "open" });
  await bob.unsubscribe(url);
  await first.release();
  await first.release();
  assert.equal(second.object.ended, null);
  await bob.subscribe(url);
  await second.release();
  assert.equal(second.object.ended, null);
  await bob.unsubscribe(url);
  assert.equal(second.object.ended.reason, "unsubscribed");
});

test("an edit of one entry is one step, and an edit of another path is none", async (t) => {
  const { glob, urls, ann } = await tracker(t, 20);
  const list = await keep(ann, glob, { order: ["/status"] });
  const plain = await ann.watchList(glob, { order: ["/status"] });
  const steps = [];
  plain.on("diff", (all) => steps.push(...all.map(({ type, entry, from, to }) => [type, entry.url, from, to])));
  await ann.change(urls[3], (issue) => void (issue.title = "Door"));
  await ann.change(urls[7], close);
  assert.deepEqual(steps, [["changed", urls[7], 7, 0]]);
  assert.equal(list.entries[0].url, urls[7]);
});

test("offline, only a query that a kept list covers is complete, and readList answers no other", async (t) => {
  const { glob, device, ann } = await tracker(t, 3);
  await keep(ann, glob, { where: { "/status": "open" } });
  await device.setOnline(false);
  const [narrow, wide] = await Promise.all([{ "/status": "open", "/title": "Roof" }, {}].map((where) => ann.watchList(glob, { where, count: true })));
  assert.deepEqual([narrow, wide].map(({ total, complete }) => [total, complete]), [[3, true], [3, false]]);
  assert.equal((await ann.readList(glob, { where: { "/status": "open" }, search: "roo" })).entries[0].excerpt, "Roof");
  let isAnswered = false;
  const asking = ann.readList(glob).then(() => (isAnswered = true));
  await ann.save();
  assert.equal(isAnswered, false);
  await device.setOnline(true);
  await asking;
});

test("a stored row keeps the values that JSON lacks", async (t) => {
  const { glob, folder, device, ann } = await tracker(t, 0);
  const value = { key: new Uint8Array([7]), serial: 2n ** 60n, most: Infinity };
  await alice.create(`${folder}/a`, value, { access });
  await keep(ann, glob);
  await ann.save();
  await device.setOnline(false);
  device.kill(ann);
  const { entries } = await (await device.open()).readList(glob, { only: ["/key", "/serial", "/most"] });
  assert.deepEqual(entries[0].value, value);
});

test("creations that were made offline keep their order across a kill", async (t) => {
  const { glob, folder, device, ann } = await tracker(t, 0);
  await device.setOnline(false);
  const urls = Array.from({ length: 150 }, (_, at) => `${folder}/${(at * 37) % 150}`);
  for (const url of urls) await ann.create(url, {}, { access }).then(() => ann.unsubscribe(url));
  await ann.save();
  device.kill(ann);
  const again = await device.open();
  const order = ({ entries }) => entries.map(({ url }) => url);
  assert.deepEqual(order(await again.watchList(glob, { order: ["created_ms"] })), urls);
  await again.goOnline();
  assert.deepEqual(order(await alice.readList(glob, { order: ["created_ms"] })), urls);
});

test("the user's deletion rejects no edit before it, and objects() leaves the object out after a start", async (t) => {
  const { glob, urls, device, ann } = await tracker(t, 2);
  await keep(ann, glob);
  (await ann.subscribe(urls[0])).value.status = "done";
  await ann.delete(urls[0]);
  await device.setOnline(false);
  await ann.change(urls[1], close);
  await ann.delete(urls[1]);
  device.kill(ann);
  const again = await device.open();
  assert.deepEqual(await again.objects(), []);
  await again.goOnline();
  assert.deepEqual([await again.rejected(), await alice.list(glob)], [[], []]);
});

test("an object that is created, deleted and created again offline is listed", async (t) => {
  const { glob, folder, device, ann } = await tracker(t, 0);
  const list = await keep(ann, glob);
  await device.setOnline(false);
  await ann.create(`${folder}/a`, { status: "first" });
  await ann.delete(`${folder}/a`);
  await ann.create(`${folder}/a`, { status: "second" });
  assert.deepEqual(statuses(list), ["second"]);
});

test("a stored deletion is repeated until its copy's edits are deleted too", async (t) => {
  const { glob, urls: [url], device, ann } = await tracker(t, 1);
  await keep(ann, glob);
  await device.setOnline(false);
  await ann.change(url, close);
  await ann.delete(url);
  const { read } = ann.storage;
  let failures = 4;
  ann.storage.read = (name, ...rest) => (name.endsWith(url) && failures-- > 0 ? Promise.reject(new Error("busy")) : read(name, ...rest));
  ann.on("storageError", () => {});
  await ann.goOnline({ flush: false });
  await until(() => failures < 0 && ann.syncStatus.unsent === 0, "the deletion");
  assert.deepEqual([await ann.rejected(), await ann.objects()], [[], []]);
});

test("an offline open of a listed object does not undo its deletion, and its edit is reported", async (t) => {
  const { glob, urls: [url], device, ann } = await tracker(t, 1);
  await ann.watchList(glob);
  await device.setOnline(false);
  await alice.delete(url);
  (await ann.open(url)).value.status = "done";
  await ann.goOnline({ flush: false });
  await until(async () => (await ann.rejected()).length > 0, "a report");
  assert.deepEqual(await alice.list(glob), []);
});

test("without a limit, keep has more than one page of the hub", async (t) => {
  const { glob, folder, device, ann } = await tracker(t, 0);
  const count = 10_050;
  let next = 0;
  const fill = async () => {
    for (let at; (at = next++) < count; await alice.unsubscribe(`${folder}/${at}`)) await alice.create(`${folder}/${at}`, { n: at }, { access });
  };
  await Promise.all(Array.from({ length: 64 }, fill));
  const list = await ann.watchList(glob, { keep: true });
  await until(() => list.confirmed && list.kept === count, () => `the copies: ${list.kept}`, 300_000);
  await ann.save();
  await device.setOnline(false);
  device.kill(ann);
  const { total, entries } = await (await device.open()).readList(glob, { order: ["-/n"], limit: 1, count: true });
  assert.deepEqual([total, entries[0].value], [count, { n: count - 1 }]);
});
