// Syncline's classic side against stock ssb-db and ssb-db2 peers, over TCP on loopback.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { copyFileSync, cpSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { promisify } from "node:util";
import { until } from "../support/until.mjs";
import { startDriver } from "./driver.mjs";
import { collect, pull, startStock, temporaryDirectory } from "./stock.mjs";

/** Contents whose canonical JSON is easy to get wrong. */
const CONTENTS = [
  { type: "post", text: 'é ǩ 漢字 😀 \u2028 \u007f \u0001 "\\/' },
  { type: "keys", b: 1, 10: 2, 2: 3, "02": 4, 4294967295: 5, nested: { z: [], 0: {} } },
  { type: "numbers", list: [0.1, 1e21, 1e-7, 0.000001, 123456789012345680000, -1.5e-300] },
  { type: "large", text: "漢".repeat(7000) },
];

async function started(t, promise) {
  const peer = await promise;
  t.after(() => peer.stop());
  return peer;
}

/** Waits until both hold `count` messages of the feed, and compares them and their ids. */
async function assertSameFeed(driver, stock, feed, count) {
  const holds = (read) => async () => {
    const messages = await read();
    return messages.length === count && messages;
  };
  assert.deepEqual(
    await until(holds(() => driver.run("messages", feed)), `${count} messages in the driver`),
    await until(holds(() => stock.messages(feed)), `${count} messages in the stock peer`),
  );
}

for (const db of ["ssb-db", "ssb-db2"]) {
  for (const dialer of ["Syncline", db]) {
    test(`feeds and blobs cross in both directions when ${dialer} dials (${db})`, async (t) => {
      const driver = await started(t, startDriver());
      const stock = await started(t, startStock({ db }));
      for (const content of CONTENTS) {
        await driver.run("publish", content);
        await stock.publish(content);
      }
      await driver.run("follow", stock.id);
      stock.follow(driver.id);
      if (dialer === db) await stock.connect(await driver.run("listen", "127.0.0.1:0"));
      else await driver.run("dial", stock.address);

      for (let count = CONTENTS.length; ; ++count) {
        await assertSameFeed(driver, stock, driver.id, count);
        await assertSameFeed(driver, stock, stock.id, count);
        if (count === CONTENTS.length + 2) break;
        await driver.run("publish", { type: "live", count });
        await stock.publish({ type: "live", count });
      }

      const [ours, theirs] = [randomBytes(300_000), randomBytes(300_000)];
      assert.deepEqual(await stock.getBlob(await driver.run("add_blob", ours.toString("base64"))), ours);
      assert.equal(await driver.run("get_blob", await stock.addBlob(theirs)), theirs.toString("base64"));
      assert.doesNotMatch(driver.log, /rejected|disconnected|cannot/);
    });
  }

  test(`history streams replace EBT with a peer that lacks it (${db})`, async (t) => {
    const driver = await started(t, startDriver());
    const stock = await started(t, startStock({ db, ebt: false }));
    await stock.publish(CONTENTS[0]);
    await driver.run("follow", stock.id);
    await driver.run("dial", stock.address);
    await assertSameFeed(driver, stock, stock.id, 1);
    await stock.publish(CONTENTS[1]);
    await assertSameFeed(driver, stock, stock.id, 2);
  });

  test(`a stock relay passes on a feed and a blob after their author has left (${db})`, async (t) => {
    const relay = await started(t, startStock({ db }));
    const author = await started(t, startDriver());
    relay.follow(author.id);
    const bytes = randomBytes(100_000).toString("base64");
    const blob = await author.run("add_blob", bytes);
    await author.run("publish", { type: "post", blob });
    await author.run("dial", relay.address);
    await assertSameFeed(author, relay, author.id, 1);
    await until(() => relay.hasBlob(blob), "the blob in the relay");
    await author.stop();

    const reader = await started(t, startDriver());
    await reader.run("dial", relay.address);
    await until(async () => (await reader.run("connections")).length === 1, "the connection");
    await reader.run("follow", author.id);
    await assertSameFeed(reader, relay, author.id, 1);
    assert.equal(await reader.run("get_blob", blob), bytes);
  });

  test(`a restored backup fetches its own feed back (${db})`, async (t) => {
    const stock = await started(t, startStock({ db }));
    const first = await started(t, startDriver());
    stock.follow(first.id);
    await first.run("publish", { type: "before" });
    await first.stop();
    const backup = temporaryDirectory();
    cpSync(first.directory, backup, { recursive: true });

    for (const [directory, count] of [[first.directory, 2], [backup, 3]]) {
      const driver = await started(t, startDriver({ directory }));
      await driver.run("dial", stock.address);
      await until(() => driver.run("caught_up", stock.id), "the own feed");
      await driver.run("publish", { type: "after", count });
      await assertSameFeed(driver, stock, driver.id, count);
      await driver.stop();
    }
  });
}

test("a lone surrogate, which only ssb-db can store, is accepted but never published", async (t) => {
  const driver = await started(t, startDriver());
  const stock = await started(t, startStock());
  const content = { type: "lone", text: "\ud83d" };
  await assert.rejects(driver.run("publish", content), /lone surrogate/);
  await stock.publish(content);
  await driver.run("follow", stock.id);
  await driver.run("dial", stock.address);
  await assertSameFeed(driver, stock, stock.id, 1);
});

test("a stock client reads history and blobs, also after a restart", async (t) => {
  const writer = await started(t, startDriver());
  const keys = [];
  for (const content of CONTENTS) keys.push(await writer.run("publish", content));
  const bytes = randomBytes(100_000);
  const blob = await writer.run("add_blob", bytes.toString("base64"));
  await writer.stop();

  const driver = await started(t, startDriver({ directory: writer.directory }));
  const stock = await started(t, startStock({ ebt: false }));
  const rpc = await stock.connect(await driver.run("listen", "127.0.0.1:0"));
  const history = (options) => rpc.createHistoryStream({ id: driver.id, ...options });
  assert.deepEqual((await collect(history())).map((it) => it.key), keys);
  assert.deepEqual((await collect(history({ seq: 2, limit: 2, keys: false }))).map((it) => it.content), CONTENTS.slice(1, 3));
  assert.deepEqual(await collect(history({ sequence: 4, values: false })), keys.slice(3));
  await assert.rejects(collect(history({ id: "wrong" })), { message: /invalid feed id/ });

  const live = collect(pull(history({ live: true, old: false }), pull.take(1)));
  assert.deepEqual(await promisify(rpc.blobs.has)([blob, `&${"A".repeat(43)}=.sha256`]), [true, false]);
  const key = await driver.run("publish", { type: "live" });
  assert.equal((await live)[0].key, key);

  assert.deepEqual(Buffer.concat(await collect(rpc.blobs.get(blob))), bytes);
  assert.deepEqual(Buffer.concat(await collect(rpc.blobs.getSlice({ hash: blob, start: 5, end: 70_000 }))), bytes.subarray(5, 70_000));
  await assert.rejects(collect(rpc.blobs.get({ key: blob, max: 10 })), { message: /has 100000 bytes/ });
});

test("a pub's invite makes it replicate our feed, and works once", async (t) => {
  const pub = await started(t, startStock({ invites: true }));
  const driver = await started(t, startDriver());
  const invite = await pub.createInvite();
  await driver.run("accept_invite", invite);
  await driver.run("dial", pub.address);
  await assertSameFeed(driver, pub, pub.id, 1);
  await assertSameFeed(driver, pub, driver.id, 2);
  assert.deepEqual((await pub.messages(driver.id)).map((it) => it.value.content.type), ["contact", "pub"]);

  await driver.run("accept_invite", await pub.createInvite());
  assert.equal((await driver.run("messages", driver.id)).length, 2);

  const late = await started(t, startDriver());
  await assert.rejects(late.run("accept_invite", invite), /the pub rejected the invite: it is used up/);
  await pub.stop();
  await assert.rejects(late.run("accept_invite", invite), /cannot connect to the pub/);
  assert.ok(!(driver.log + late.log).includes(invite.split("~")[1]));
});

test("secret files are interchangeable", async (t) => {
  for (const [write, read] of [[startStock, startDriver], [startDriver, startStock]]) {
    const writer = await started(t, write());
    const directory = temporaryDirectory();
    copyFileSync(join(writer.directory, "secret"), join(directory, "secret"));
    assert.equal((await started(t, read({ directory }))).id, writer.id);
  }
});

test("a stock peer of another network is rejected", async (t) => {
  const driver = await started(t, startDriver({ network: randomBytes(32).toString("base64") }));
  const stock = await started(t, startStock());
  await assert.rejects(stock.connect(await driver.run("listen", "127.0.0.1:0")));
  await until(() => driver.log.includes("wrong network key"), "the log line");
});
