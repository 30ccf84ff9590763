// A native client whose data file is on a full disk.
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import test from "node:test";
import { asking, Running, startHub, unique, within } from "../support/support.mjs";
import { MIB, mountVolume } from "../support/volume.mjs";

test("a client starts on a full disk, shows its objects and sends its edits", async (t) => {
  const volume = await mountVolume(2 * MIB);
  t.after(volume.close);
  let hub = await startHub();
  t.after(() => hub.stop());
  const url = unique();
  const onDevice = async (...args) => {
    const env = { ...hub.env, SYNCLINE_DATA: `${volume.options.data}/ann.db` };
    const program = new Running(args, env, undefined, volume.options.through);
    assert.equal((await within(program.exited, program.name)).status, 0, program.stderr);
    return program.lines.join("\n");
  };
  await onDevice("create", url, "--data", '{"status":"draft"}');
  await hub.stop();
  await onDevice("set", url, "/status", '"done"');
  assert.ok(!existsSync(`${volume.path}/ann.db-shm`), "the file was closed");
  volume.fill();

  assert.equal(await onDevice("get", url, "/status"), '"done"');
  hub = await startHub({ data: hub.data, port: hub.port });
  assert.equal(await onDevice("get", url, "/status"), '"done"');
  assert.equal(await asking(hub).ok(["get", url, "/status"]), '"done"');

  volume.vacate();
  await onDevice("set", url, "/status", '"filed"');
  assert.equal(await onDevice("get", url, "/status"), '"filed"');
});
