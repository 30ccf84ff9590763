// Files in a cluster with little storage: the reserve for edits, and what a deletion leaves.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import test from "node:test";
import { until } from "../../support/until.mjs";
import { deleteWhatCannotBeLoaded } from "../support/memory_support.mjs";
import { NatsServer, ready, RECOVERY, startMember } from "../support/nats.mjs";
import { isReady, noise, overfill, request, reuseSpace, succeeds } from "../support/space_support.mjs";
import { MIB } from "../support/volume.mjs";

const LOGS = [...Array(8).keys()].map((number) => `log${number}`);
const streamName = (stream) => `syncline_space_${stream}`;

async function startCluster(t, storage) {
  const server = await new NatsServer({ storage }).start();
  const hubs = [];
  t.after(() => Promise.all([server.kill(), ...hubs.map((hub) => hub.stop("SIGKILL"))]));
  while (hubs.length < 2) {
    hubs.push(await startMember(server.url, { threads: 1, more: ["--cluster-name", "space"] }));
    await ready(...hubs);
  }
  for (const url of ["album", "board"]) await succeeds(hubs[0], "POST", "", { url });
  return { server, hubs };
}

/** The subjects of objects and files. */
async function subjectsOf(server) {
  const infos = [];
  for (const stream of ["index", ...LOGS]) infos.push(await server.request(`$JS.API.STREAM.INFO.${streamName(stream)}`, { subjects_filter: ">" }));
  return infos.flatMap(({ state }) => Object.keys(state.subjects ?? {})).filter((subject) => !/(erased|-snapshot)$/.test(subject));
}

for (const limited of ["server", "streams"]) {
  test(`uploads leave space for edits below the limit of the ${limited}, and a rejected one leaves no subject`, async (t) => {
    const { server, hubs } = await startCluster(t, limited === "server" ? "max_file_store: 24MB" : "max_file_store: 200MB");
    const before = await subjectsOf(server);
    if (limited === "streams") {
      for (const stream of LOGS) await server.updateStream(streamName(stream), { max_bytes: 4 * MIB });
      // A hub reads the limits when it joins.
      await Promise.all(hubs.splice(0).map((hub) => hub.stop()));
      hubs.push(await startMember(server.url, { threads: 1, more: ["--cluster-name", "space"] }));
      await ready(...hubs);
    }
    await overfill(hubs[0], { bytes: 20 * MIB, count: 1 });
    await overfill(hubs.at(-1), { count: 8 });
    await until(async () => (await subjectsOf(server)).length === before.length, "the erasure", RECOVERY);
    await until(async () => (await request(hubs[0], "POST", "/album/files", randomBytes(100_000))).status === 201, "space for a photo", RECOVERY);
  });
}

test("an upload gets the space that another hub has just freed", async (t) => {
  const { hubs } = await startCluster(t, "max_file_store: 32MB");
  await reuseSpace(...hubs, 11 * MIB);
});

test("deleted bytes that may still fill the disk count against uploads, but not against edits", async (t) => {
  const { server, hubs: [hub] } = await startCluster(t, "max_file_store: 150MB");
  const { file } = (await succeeds(hub, "POST", "/album/files", Buffer.alloc(120 * MIB))).json;
  await succeeds(hub, "DELETE", `/album/files/${file}`);
  await until(async () => (await server.request("$JS.API.INFO")).storage < MIB, "the erasure", RECOVERY);
  await overfill(hub, { bytes: 120 * MIB, count: 1 });
  await succeeds(hub, "POST", "/album/files", Buffer.alloc(20 * MIB));
});

test("deleting works on full storage, and the next owner lists no deleted file", async (t) => {
  const { server, hubs: [first, second] } = await startCluster(t, "max_file_store: 16MB");
  await succeeds(second, "POST", "", { url: "other" });
  const before = await subjectsOf(server);
  const upload = async (hub, url) => (await succeeds(hub, "POST", `/${url}/files`, randomBytes(3 * MIB))).json.file;
  const video = await upload(first, "album");
  await upload(second, "other");
  // The second hub's copy of the index now has the video.
  await succeeds(second, "GET", "");
  for (let key = 0; (await request(first, "PUT", `/board/data/k${key}`, noise(200_000))).status < 300; key++);
  await succeeds(first, "DELETE", `/album/files/${video}`);
  await succeeds(second, "DELETE", "/other");
  await until(async () => (await subjectsOf(server)).length === before.length && (await isReady(second)), "the erasure", RECOVERY);
  await first.stop();
  await until(async () => (await request(second, "GET", "/album")).status === 200, "the takeover", RECOVERY);
  assert.deepEqual((await succeeds(second, "GET", "/album/files")).json.files, []);
});

test("only its owner deletes an object that is too large to load", async (t) => {
  const server = await new NatsServer().start();
  t.after(() => server.kill());
  await deleteWhatCannotBeLoaded(async (more) => {
    const hub = await startMember(server.url, { more });
    t.after(() => hub.stop("SIGKILL"));
    await ready(hub);
    return hub;
  });
});
