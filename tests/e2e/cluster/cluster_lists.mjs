// The index of lists and the totals of files, on two hubs.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { until } from "../../support/until.mjs";
import { filesOf, postFile } from "../support/files_support.mjs";
import { ListModel } from "../support/list_model.mjs";
import { NatsServer, ready, startMember } from "../support/nats.mjs";
import { metric } from "../support/rest_client.mjs";
import { as, asking, killChildren, run, temporaryDirectory } from "../support/support.mjs";

const nats = await new NatsServer().start();
test.after(async () => {
  killChildren();
  await nats.kill();
});

async function startCluster(name, options) {
  const hubs = await Promise.all([0, 1].map(() => startMember(nats.url, { more: ["--cluster-name", name, ...options] })));
  await ready(...hubs);
  return hubs;
}

test("each hub's index equals the scan, also after a hub has left and after a restore", async () => {
  const model = new ListModel({ hasTokens: true });
  const hubs = await startCluster("first", model.configure());
  await model.run(hubs, 8);
  const [backup, { ok }] = [join(temporaryDirectory(), "backup.db"), asking(hubs[0])];
  await ok(["backup", backup, "--cluster", nats.url, "--cluster-name", "first"]);
  await hubs.pop().stop();
  await until(async () => (await metric(hubs[0], "cluster_hubs")) === 1, "the hub to be gone");
  await model.run(hubs, 3);
  await hubs[0].stop();
  await ok(["restore", backup, "--cluster", nats.url, "--cluster-name", "restored"]);
  const restored = await startCluster("restored", model.configure());
  await model.run(restored, 3);
  await Promise.all(restored.map((hub) => hub.stop()));
});

test("each hub counts all files, and finds the unused ones", async () => {
  const config = join(temporaryDirectory(), "hub.json");
  writeFileSync(config, JSON.stringify({ history: ["**"] }));
  const hubs = await startCluster("files", ["--config", config]);
  const [{ ok }, send] = [asking(hubs[0]), filesOf(hubs[0], "board", "ann")];
  await ok(["create", "board", ...as("ann")]);
  const [former, unused] = [await postFile(send, "abc"), await postFile(send, "defg")];
  for (const value of [former, null]) await ok(["set", "board", "/photo", JSON.stringify(value), ...as("ann")]);
  const counts = async (files, bytes) => {
    for (const hub of hubs) {
      const about = await asking(hub).json(["info", "board", "--json"]);
      assert.deepEqual([about.files, about.file_bytes], [files, bytes]);
      await until(async () => (await metric(hub, "files")) === files && (await metric(hub, "file_bytes")) === bytes, "the metrics");
    }
  };
  await counts(2, 7);
  const { stdout } = await run(["files", "board", "--unused", "--older-than", "0", "--json", ...as("ann")], hubs[1].env);
  assert.equal(JSON.parse(stdout).file, unused.file);
  await send("DELETE", unused.file);
  await counts(1, 3);
});
