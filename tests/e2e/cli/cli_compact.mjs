// Compaction by the command and by REST, with real Yjs clients as writers.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import * as Y from "yjs";
import { until } from "../../support/until.mjs";
import { hocuspocus, yWebsocket } from "../support/providers.mjs";
import { asking, run, startHub, temporaryDirectory } from "../support/support.mjs";

const config = join(temporaryDirectory(), "hub.json");
writeFileSync(config, JSON.stringify({ limits: { object_bytes: 1_000_000 } }));
const hub = await startHub({ more: ["--config", config] });
test.after(() => hub.stop());
const { ok, fails, json } = asking(hub);
const http = (path, options) => fetch(`http://127.0.0.1:${hub.port}${path}`, options);

/** Overwrites two keys in turn, and waits until the hub has the last value. */
async function churn({ doc }, room, writes) {
  const data = doc.getMap("data");
  for (let n = 0; n < writes; n += 1000) doc.transact(() => Array.from({ length: 1000 }, (_, i) => data.set(`k${i % 2}`, n + i)));
  await until(async () => (await run(["get", room, "/k1"], hub.env)).stdout === String(writes - 1), "the last write");
}

for (const [name, connect] of Object.entries({ "y-websocket": yWebsocket, Hocuspocus: hocuspocus })) {
  test(`a ${name} client with the old state is turned away, and a new one gets the content`, async (t) => {
    const writer = connect(t, hub.url, name);
    const reasons = [];
    writer.on("close", ({ event }) => reasons.push(event.reason));
    writer.doc.getText("notes").insert(0, "calibrated", { bold: true });
    await churn(writer, name, 5000);
    const before = await json(["info", name, "--json"]);
    assert.ok(before.bytes > 50 * before.content_bytes);
    const stale = Y.encodeStateAsUpdate(writer.doc);

    assert.match(await ok(["compact", name]), new RegExp(`^compacted yjs://local/${name} from ${before.bytes} to \\d{2,3} bytes$`));
    await until(() => writer.closes.length > 0, "the end of the old copy");
    const doc = new Y.Doc();
    Y.applyUpdate(doc, stale);
    const returning = connect(t, hub.url, name, { doc });
    returning.on("authenticationFailed", ({ reason }) => reasons.push(reason));
    await until(() => returning.closes.length > 0 || reasons.length > 1, "the rejection of the old copy");
    if (connect === yWebsocket) assert.deepEqual([writer.closes[0], returning.closes[0]], [4410, 4410]);
    else for (const reason of reasons) assert.match(reason, /compacted/);

    const file = join(temporaryDirectory(), "old.yjs");
    writeFileSync(file, stale);
    await fails(["import", name, file], /would duplicate its content/);

    const fresh = connect(t, hub.url, name);
    await until(() => fresh.synced, "a new copy");
    for (const each of [fresh, writer, returning]) {
      assert.deepEqual(each.doc.getText("notes").toDelta(), [{ insert: "calibrated", attributes: { bold: true } }]);
    }
    assert.deepEqual(fresh.doc.getMap("data").toJSON(), { k0: 4998, k1: 4999 });
  });
}

test("a nearly full object shows in the log and the metrics until REST compacts it", async (t) => {
  const metric = async (name) => (await (await http("/metrics")).text()).match(new RegExp(`^syncline_${name} (\\d+)`, "m"))[1];
  await churn(yWebsocket(t, hub.url, "sensor"), "sensor", 22_000);
  assert.equal(await metric("objects_nearly_full"), "1");
  await until(() => /reached 80 % .* syncline compact yjs:\/\/local\/sensor/.test(hub.stderr.replace("`", "")), "the warning");

  const compact = (body) => http("/api/v1/objects/sensor/compact?identity=hyperty://example.org/admin", { method: "POST", body });
  assert.equal((await http("/api/v1/objects/sensor/compact", { method: "POST" })).status, 403);
  const sizes = await (await compact()).json();
  assert.ok(sizes.bytes_after < 100 && sizes.bytes_before > 100_000, JSON.stringify(sizes));
  assert.equal(await metric("objects_nearly_full"), "0");
  assert.equal((await compact('{"auto":"yes"}')).status, 400);
  assert.equal((await compact('{"auto":true}')).status, 204);
  assert.equal((await json(["info", "sensor", "--json"])).auto_compact, true);
  await ok(["compact", "sensor", "--auto", "off"]);
  assert.match(await ok(["info", "sensor"]), /^auto compact +false$/m);
});

test("the command names what is wrong", async () => {
  await fails(["compact", "comm://example.org/missing"], /there is no object/);
  const { status, stderr } = await run(["compact", "sensor", "--auto", "yes"], hub.env);
  assert.deepEqual([status, /expected on or off/.test(stderr)], [2, true]);
});
