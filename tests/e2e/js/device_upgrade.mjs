// The lists in a storage of release 0.7 become rows, also if the tab is killed at one of its writes.
import assert from "node:assert/strict";
import test from "node:test";
import { WebSocket } from "ws";
import { becomes, until } from "../../support/until.mjs";
import { DiskDevice } from "../support/disk_device.mjs";
import { releasedClient, skip } from "../support/released_client.mjs";
import { startHub, syncer, unique } from "../support/support.mjs";

const hub = await startHub();
const alice = syncer(hub, "alice");
test.after(() => alice.close().then(() => hub.stop()));

const KEEP = { only: ["/title"], keep: true };
const PAGE = { order: ["-/title"], limit: 2 };
const titles = ({ entries }) => entries.map(({ value }) => value.title);
const released = !skip && (await releasedClient());

/** Ann has kept the issues, listed the notes, and left an edit unsent. */
async function useRelease(device, issues, notes) {
  for (const folder of [issues, notes])
    for (const title of ["Door", "Roof", "Wall"]) await alice.create(`${folder}/${title}`, { title, text: `Mend the ${title}` }, { access: "open" });
  const storage = device.disk.open();
  let socket;
  function Socket(...all) {
    return (socket = new WebSocket(...all));
  }
  const ann = new released.Syncer({ url: hub.url, identity: "hyperty://example.org/ann", WebSocket: Socket, storage });
  const [kept] = await Promise.all([ann.watchList(`${issues}/*`, KEEP), ann.watchList(`${notes}/*`, PAGE)]);
  await until(() => kept.kept === 3, "the copies");
  const roof = await ann.subscribe(`${issues}/Roof`);
  socket.send = () => {};
  roof.value.title = "Attic";
  await ann.save();
  device.disk.end(storage);
  socket.terminate();
  ann.close().catch(() => {});
}

for (const fatal of [1, 2, 3]) {
  test(`the stored lists open offline after a kill at write ${fatal}`, { skip }, async (t) => {
    const [device, issues, notes] = [new DiskDevice(hub, "ann"), unique(), unique()];
    t.after(() => device.stop());
    await useRelease(device, issues, notes);

    const storage = device.disk.open();
    const { write } = storage;
    let kill;
    const killed = new Promise((resolve) => (kill = resolve));
    let writes = 0;
    storage.write = (changes) => (++writes < fatal ? write(changes) : (kill(), new Promise(() => {})));
    const first = await device.open(storage);
    const opening = first.watchList(`${issues}/*`, KEEP).then(() => first.watchList(`${notes}/*`, PAGE)).then(() => first.save());
    await Promise.race([killed, opening]);
    opening.catch(() => {});
    device.kill(first);

    const ann = await device.open();
    const [kept, page] = [await ann.watchList(`${issues}/*`, KEEP), await ann.watchList(`${notes}/*`, PAGE)];
    assert.deepEqual([titles(kept), kept.kept, titles(page), page.more], [["Door", "Attic", "Wall"], 3, ["Wall", "Roof"], true]);
    assert.deepEqual(titles(await ann.readList(`${issues}/*`, { search: "mend wa", only: ["/title"] })), ["Wall"]);
    await ann.save();
    assert.deepEqual((await ann.storage.keys()).filter(([url]) => /storage\/(list|notes)/.test(url)), []);
    await ann.goOnline();
    await becomes(() => [kept.confirmed, titles(kept), page.confirmed, titles(page)], [true, ["Door", "Attic", "Wall"], true, ["Wall", "Roof"]]);
    assert.equal(await alice.read(`${issues}/Roof`, "/title"), "Attic");
  });
}
