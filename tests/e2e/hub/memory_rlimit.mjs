// A hub at the margin of `ulimit -d`, where each estimate must hold. Only `make soak` runs this.
import assert from "node:assert/strict";
import test from "node:test";
import { until } from "../../support/until.mjs";
import { keepLoaded, starter } from "../support/memory_support.mjs";
import { noise, succeeds } from "../support/space_support.mjs";
import { startHub, temporaryDirectory } from "../support/support.mjs";
import { metricOf, storeTables, unlessShort } from "../support/tables.mjs";
import { MIB } from "../support/volume.mjs";
import { writeConfig } from "../support/webhook_receiver.mjs";

const limitedTo = (mib) => ["prlimit", `--data=${mib * MIB}`, "--core=0"];
const sheetOf = (megabytes) => Object.fromEntries(Array.from({ length: megabytes * 500 }, (_, n) => [`row${n}`, noise(2000)]));

async function startWithTables(t, mib, count) {
  const data = temporaryDirectory();
  const filler = await startHub({ data });
  await storeTables(filler, count);
  await filler.stop();
  return starter(t, limitedTo(mib), data)();
}

/** Opens as many of the tables as fit, creates small objects above them in the heap, and closes the tables. */
async function leaveHoles(t, hub, count) {
  const reader = await keepLoaded(t, hub);
  for (let n = 0; n < count && (await unlessShort(hub, "GET", `/table${n}/data/rows/0`)); n++) await reader.subscribe(`table${n}`, { only: ["/none"] });
  const writer = await keepLoaded(t, hub);
  for (let n = 0; n < 5; n++) await writer.create(`note${n}`, { text: noise(100_000) });
  await reader.close();
  await until(async () => (await metricOf(hub, "sessions")) === 1, "the end of the session");
}

test("an idle hub accepts the import that it accepted when it was fresh", async (t) => {
  const hub = await startWithTables(t, 128, 8);
  await succeeds(hub, "POST", "", { url: "first", data: sheetOf(6) });
  await succeeds(hub, "DELETE", "/first");
  await leaveHoles(t, hub, 8);
  await until(() => unlessShort(hub, "POST", "", { url: "second", data: sheetOf(6) }), "the import");
});

test("a hub that was full answers large imports", async (t) => {
  const hub = await startWithTables(t, 256, 64);
  await leaveHoles(t, hub, 64);
  for (const megabytes of [4, 6, 8, 10, 12, 14]) {
    if (await unlessShort(hub, "POST", "", { url: `sheet${megabytes}`, data: sheetOf(megabytes) })) await succeeds(hub, "DELETE", `/sheet${megabytes}`);
  }
  await succeeds(hub, "POST", "", { url: "small" });
});

test("the holes that writes leave in the heap do not count as free", async (t) => {
  const hub = await starter(t, limitedTo(128))(["--config", writeConfig({ history: ["**"] })]);
  const data = sheetOf(4);
  for (let n = 0; n < 30; n++) await until(() => unlessShort(hub, "POST", "", { url: `sheet${n}`, data }), "the creation");
  const reader = await keepLoaded(t, hub);
  await assert.rejects(async () => {
    for (let n = 0; n < 30; n++) await reader.subscribe(`sheet${n}`);
  }, { reason: "memory" });
  await succeeds(hub, "POST", "", { url: "small" });
});

test("a hub with a history survives one large creation after another", async (t) => {
  const hub = await starter(t, limitedTo(128))(["--config", writeConfig({ history: ["**"] })]);
  for (let n = 0; n < 12; n++) {
    const data = n % 2 ? sheetOf(6) : { text: noise(6e6) };
    await until(() => unlessShort(hub, "POST", "", { url: `sheet${n}`, data }), "the creation");
  }
});
