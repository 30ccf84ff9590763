// Files and live lists on three hubs that are killed in turn.
import assert from "node:assert/strict";
import { join } from "node:path";
import test from "node:test";
import { until } from "../../support/until.mjs";
import { filesOf, postFile, Uploader } from "../support/files_support.mjs";
import { writeTemporary } from "../support/identity_provider.mjs";
import { NatsServer, ready, RECOVERY, startMember } from "../support/nats.mjs";
import { asking, startHub, syncer, temporaryDirectory } from "../support/support.mjs";

const KILLS = Number(process.env.SYNCLINE_KILLS ?? 1);
const ALBUM = "comm://example.org/album";

test("files and lists survive the loss of their object's hub, and a backup has the files", async (t) => {
  const nats = await new NatsServer().start();
  const hubs = await Promise.all([0, 1, 2].map(() => startMember(nats.url)));
  const clients = hubs.map((hub) => syncer(hub, "alice"));
  t.after(async () => {
    await Promise.all(clients.map((client) => client.close()));
    await Promise.all(hubs.map((hub) => hub.stop()));
    await nats.kill();
  });
  await ready(...hubs);
  const lists = await Promise.all(clients.map((client) => client.watchList("comm://example.org/*", { only: ["/kills"] })));
  const queries = await Promise.all(clients.map((client) => client.watchList("comm://example.org/*", { where: { "/kills": KILLS }, search: "done", count: true })));
  await clients[0].create(ALBUM, { note: "done" });
  const album = await clients[1].subscribe(ALBUM);
  const send = filesOf(hubs[2], ALBUM, "alice");

  const uploader = new Uploader([(bytes) => album.upload(bytes), (bytes) => postFile(send, bytes)]);
  const progress = (from = uploader.stored.size) => until(() => uploader.stored.size > from + 3, "further uploads", RECOVERY);
  const backup = join(temporaryDirectory(), "backup.db");
  const { ok } = asking(hubs[0]);
  let inBackup;
  try {
    await progress();
    inBackup = new Map(uploader.stored);
    await ok(["backup", backup, "--cluster", nats.url]);
    for (let kills = 1; kills <= KILLS; kills++) {
      await progress();
      const owned = await Promise.all(hubs.map((hub) => hub.metric("cluster_objects_owned")));
      const owner = owned.indexOf(Math.max(...owned));
      await hubs[owner].stop("SIGKILL");
      hubs[owner] = await startMember(nats.url, { port: new URL(hubs[owner].url).port });
      clients[owner].reconnect();
      await ready(...hubs);
      await progress();
      album.value.kills = kills;
      await until(() => lists.every(({ entries }) => entries[0]?.value.kills === kills), "the lists of all hubs", RECOVERY);
    }
    await until(() => queries.every(({ total }) => total === 1), "the queries of all hubs", RECOVERY);
    for (let step = 0; step < 9; step++) {
      album.value.step = step;
      await album.flush();
      assert.equal((await clients[step % 3].readList("**", { where: { "/step": step }, count: true })).total, 1);
    }
  } finally {
    await uploader.stop();
  }
  await uploader.verify(send);
  t.diagnostic(`${uploader.stored.size} files in ${KILLS} kills`);

  uploader.stored = inBackup;
  assert.match(await ok(["check", backup]), /^ok: 1 object /);
  const [data, named] = [temporaryDirectory(), ["--cluster-name", "restored"]];
  await ok(["restore", backup, "--data", data]);
  await ok(["restore", backup, "--cluster", nats.url, ...named]);
  hubs.push(await startHub({ data }), await startMember(nats.url, { more: named }));
  await ready(hubs.at(-1));
  for (const restored of hubs.slice(-2)) await uploader.verify(filesOf(restored, ALBUM, "alice"));
});

test("a link works at each hub with its secret, and a hub without one says so", async (t) => {
  const nats = await new NatsServer().start();
  const more = ["--config", writeTemporary({ links: { secret: "the secret of the links in this cluster" } })];
  const hubs = await Promise.all([{ more }, { more }, {}].map((options) => startMember(nats.url, options)));
  const clients = hubs.map((hub) => syncer(hub, "alice"));
  t.after(async () => {
    await Promise.all(clients.map((client) => client.close()));
    await Promise.all(hubs.map((hub) => hub.stop()));
    await nats.kill();
  });
  await ready(...hubs);
  const unsigned = await clients[2].create(ALBUM);
  const album = await clients[0].subscribe(ALBUM);
  const photo = await album.upload(Buffer.from("photo"));
  const link = new URL(await album.fileUrl(photo));
  link.port = new URL(hubs[1].url).port;
  assert.equal(await (await fetch(link)).text(), "photo");
  await assert.rejects(unsigned.fileUrl(photo), { code: 400, reason: "no_link_secret", message: /links\.secret/ });
});
