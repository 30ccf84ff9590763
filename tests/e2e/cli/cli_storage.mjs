// A hub's files as an operator meets them: damage, a full disk, check, backup and restore.
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { readFileSync, readdirSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { until } from "../../support/until.mjs";
import { as, holds, run, startHub, syncer, temporaryDirectory } from "../support/support.mjs";
import { metricOf } from "../support/tables.mjs";

const PAGE = 4096;
const url = (name) => `comm://example.org/${name}`;
const text = (bytes) => randomBytes(bytes).toString("base64");

async function request(hub, method, path, body) {
  const address = `http://127.0.0.1:${hub.port}${path}?identity=hyperty://example.org/alice`;
  const response = await fetch(address, { method, body: JSON.stringify(body) });
  return { status: response.status, body: await response.text() };
}
const object = (name) => `/api/v1/objects/${encodeURIComponent(url(name))}`;
const status = async (...words) => (await request(...words)).status;
const create = (hub, name, data) => status(hub, "POST", "/api/v1/objects", { url: url(name), data });

test("check names the objects on a damaged page; the hub serves the others and lets these go", async () => {
  let hub = await startHub();
  const { data } = hub;
  const names = Array.from({ length: 20 }, (_, i) => `o${i}`);
  for (const name of names) assert.equal(await create(hub, name, { text: text(600) }), 201);
  assert.match((await run(["check", "--data", data])).stdout, /^ok: 20 objects in /);
  await hub.stop();

  // Snapshots are written last, while the hub stops.
  const file = join(data, "syncline.db");
  const bytes = readFileSync(file);
  writeFileSync(file, bytes.fill(0, bytes.length - 2 * PAGE, bytes.length - PAGE));
  const checked = await run(["check", data, "--json"]);
  assert.equal(checked.status, 1);
  assert.deepEqual(readdirSync(data), ["links.key", "syncline.db"]);
  const named = JSON.parse(checked.stdout).damaged.map((one) => one.url);
  const damaged = names.filter((name) => named.includes(url(name)));
  assert.ok(damaged.length >= 2 && damaged.length < 10, checked.stdout);

  hub = await startHub({ data });
  for (const name of names) {
    const written = await request(hub, "PUT", `${object(name)}/data/n`, 1);
    assert.equal(written.status, damaged.includes(name) ? 500 : 204, written.body);
  }
  assert.equal(await status(hub, "GET", "/readyz"), 200);
  assert.ok((await metricOf(hub, "damaged_loads_total")) >= damaged.length);
  assert.ok((await metricOf(hub, "database_bytes")) >= bytes.length / 2);
  assert.match((await run(["check", "--data", data])).stdout, new RegExp(`^damaged: ${named[0]}: `));

  const [replaced, ...deleted] = damaged;
  assert.equal((await run(["delete", url(deleted[0]), ...as("bob")], hub.env)).status, 1);
  for (const name of deleted) assert.equal(await status(hub, "DELETE", object(name)), 204);
  assert.equal(await create(hub, replaced, { again: true }), 201);
  assert.equal((await request(hub, "GET", `${object(replaced)}/data`)).body.trim(), '{"again":true}');
  assert.equal((await run(["check", "--data", data])).status, 0);
  await hub.stop();
});

test("/readyz is 503 while the disk is full, and deleting returns the space", async () => {
  const hub = await startHub({ through: ["prlimit", "--fsize=1000000:unlimited"] });
  let stored = 0;
  while ((await create(hub, `o${stored}`, { text: text(150_000) })) === 201) assert.ok(++stored < 50);
  const full = await request(hub, "GET", "/readyz");
  assert.equal(full.status, 503);
  assert.match(full.body, /disk is full/);
  assert.equal(await status(hub, "GET", "/healthz"), 200);

  execFileSync("prlimit", ["--fsize=unlimited", `--pid=${hub.child.pid}`]);
  await until(async () => (await status(hub, "GET", "/readyz")) === 200, "readiness");
  for (let i = 0; i < stored; ++i) assert.equal(await status(hub, "DELETE", object(`o${i}`)), 204);
  const size = (name) => statSync(join(hub.data, name)).size;
  await until(() => size("syncline.db") + size("syncline.db-wal") < 200_000, "smaller files");
  await hub.stop();
});

test("a backup of a running hub is restored, and a client that is ahead resends its changes", async (t) => {
  let hub = await startHub();
  const { data, port } = hub;
  const backup = join(temporaryDirectory(), "backup.db");
  const alice = syncer(hub, "alice");
  t.after(() => alice.close());
  const board = await alice.create(url("board"), { before: 1 });
  const made = await run(["backup", backup], { SYNCLINE_HUB_DATA: data });
  assert.equal(made.stdout, `backed up 1 object to ${backup}`, made.stderr);
  assert.equal(made.stderr, "");
  assert.equal(statSync(backup).mode & 0o077, 0);
  board.transact((map) => map.set("after", 2));
  await board.flush();
  assert.equal(await create(hub, "later", {}), 201);

  const refused = await run(["restore", backup, "--data", data]);
  assert.equal(refused.status, 1);
  assert.match(refused.stderr, new RegExp(`in use by PID ${hub.child.pid}\\b`));
  await hub.stop("SIGKILL");
  const restored = await run(["restore", backup, "--data", data]);
  assert.equal(restored.status, 0, restored.stderr);
  assert.match((await run(["check", join(data, "syncline.db.replaced")])).stdout, /^ok: 2 objects/);

  hub = await startHub({ data, port });
  assert.equal(await status(hub, "GET", object("later")), 404);
  assert.equal(await status(hub, "PUT", `${object("board")}/data/since`, 3), 204);
  await holds(board, ({ since }) => since === 3, "the change made after the restore");
  const stored = async () => JSON.parse((await request(hub, "GET", `${object("board")}/data`)).body);
  await until(async () => (await stored()).after === 2, "the change that the backup lacks");
  assert.deepEqual(await stored(), { before: 1, after: 2, since: 3 });
  await hub.stop();
});

test("erasures and deletions reach the files of a running hub", async () => {
  const hub = await startHub();
  const eve = "hyperty://example.org/eve-4711";
  const isStored = (secret) => readdirSync(hub.data).some((name) => readFileSync(join(hub.data, name)).includes(secret));
  for (const name of ["plan", "draft"]) assert.equal(await status(hub, "POST", "/api/v1/objects", { url: url(name), access: "open", data: { secret: `secret of ${name}` } }), 201);
  assert.equal((await run(["set", url("plan"), "/note", "1", "--identity", eve], hub.env)).status, 0);
  assert.equal(await status(hub, "DELETE", `${object("plan")}/data/secret`), 204);
  const erasures = {
    "secret of plan": ["compact", url("plan"), "--erase-history", ...as("alice")],
    "secret of draft": ["delete", url("draft"), ...as("alice")],
    [eve]: ["erase-identity", eve],
  };
  for (const [secret, words] of Object.entries(erasures)) {
    assert.ok(isStored(secret), secret);
    assert.equal((await run(words, hub.env)).status, 0);
    await until(() => !isStored(secret), `the erasure of ${secret}`);
  }
  assert.equal((await run(["set", url("plan"), "/note", "2", "--identity", eve], hub.env)).status, 0);
  await hub.stop("SIGKILL");
  assert.equal((await run(["check", "--data", hub.data])).status, 0);
});

test("a hub does not start on a restore that was killed", async () => {
  const hub = await startHub();
  const [backup, data] = [join(temporaryDirectory(), "backup.db"), temporaryDirectory()];
  await create(hub, "plan", { text: text(1_000_000) });
  await run(["backup", backup, "--data", hub.data]);
  await hub.stop();
  // What the command has written when it is killed.
  writeFileSync(join(data, "syncline.db.tmp"), readFileSync(backup).subarray(0, 10 * PAGE));
  const started = await run(["hub", "--listen", "127.0.0.1:0", "--data", data]);
  assert.deepEqual([started.status, /restore .* has not finished: repeat/.test(started.stderr)], [1, true], started.stderr);
  assert.equal((await run(["restore", backup, "--data", data])).status, 0);
  const restored = await startHub({ data });
  assert.equal(await status(restored, "GET", object("plan")), 200);
  await restored.stop();
});

test("restore and repair refuse a database that another program has open", async (t) => {
  const hub = await startHub();
  const backup = join(temporaryDirectory(), "backup.db");
  await create(hub, "plan", { text: "on a bad sector" });
  await run(["backup", backup, "--data", hub.data]);
  await hub.stop();
  const file = join(hub.data, "syncline.db");
  writeFileSync(file, readFileSync(file, "latin1").replaceAll("bad sector", "??????????"), "latin1");
  const script = "import sqlite3, sys; c = sqlite3.connect(sys.argv[1]); print(c.execute('SELECT 1 FROM log').description, flush=True); input()";
  const reader = spawn("python3", ["-c", script, file]);
  t.after(() => reader.kill());
  await once(reader.stdout, "data");
  for (const words of [["restore", backup], ["check", "--repair"]]) {
    const refused = await run([...words, "--data", hub.data]);
    assert.deepEqual([refused.status, /another program.*stop it first/.test(refused.stderr)], [1, true], refused.stderr);
  }
  reader.kill();
  await once(reader, "exit");
  assert.equal((await run(["restore", backup, "--data", hub.data])).status, 0);
});

test("wrong files are rejected with the reason", async () => {
  const directory = temporaryDirectory();
  const [client, notes, data] = ["client.db", "notes.txt", "data"].map((name) => join(directory, name));
  writeFileSync(notes, "not a database");
  await run(["create", url("offline")], { SYNCLINE_HUB: "ws://127.0.0.1:1", SYNCLINE_DATA: client });
  assert.equal((await run(["check", client])).status, 0);
  for (const [words, why] of [
    [["check", "--data", data], /No such file.*--data DIR/],
    [["backup", notes, "--data", client], /notes\.txt exists and is not an earlier backup/],
    [["backup", join(directory, "missing", "b.db"), "--data", client], /cannot write .*b\.db/],
    [["restore", notes, "--data", data], /notes\.txt is not a Syncline database/],
    [["restore", client, "--data", data], /a client's data file/],
  ]) {
    const failed = await run(words);
    assert.equal(failed.status, 1, words.join(" "));
    assert.match(failed.stderr, why);
  }
  assert.equal(readFileSync(notes, "utf8"), "not a database");
});
