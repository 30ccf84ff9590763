// Grids and drawings that are assigned whole merge alike in each client, REST and the command.
//
//     SYNCLINE_SEEDS=1000 node tests/conformance/assignments.mjs build/release/syncline [--driver PATH]
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, test } from "node:test";
import { elementIds } from "../../clients/js/dist/view/list_changes.js";
import { LANGUAGES, Program } from "../crossings/data/program.mjs";
import { SETTINGS } from "../crossings/data/settings.mjs";
import { restClient } from "../e2e/support/rest_client.mjs";
import { as, asking, startHub, syncer } from "../e2e/support/support.mjs";
import { randomWork } from "./random_grids.mjs";

const [firstSeed, seeds] = [Number(process.env.SYNCLINE_FIRST_SEED ?? 1), Number(process.env.SYNCLINE_SEEDS ?? 60)];
const table = JSON.parse(readFileSync(new URL("assignments.json", import.meta.url)));
const merges = [
  ...table.merges.map(({ first, second, result, ...rest }) => (
    { ...rest, first: [first], second: [second], check: (merged) => assert.deepEqual(merged, result) })),
  ...Array.from({ length: seeds }, (_, n) => randomWork(firstSeed + n)),
];

const hub = await startHub();
const observer = syncer(hub, "observer");
after(() => Promise.all([observer.close(), hub.stop()]));

/** These write without a copy, so they only take the first user's part. */
const REQUESTS = {
  REST: async (url, value) => assert.ok((await restClient(hub, "bob").set(url, "list", value)).ok),
  command: (url, value) => asking(hub).ok(["set", url, "/list", JSON.stringify(value), ...as("bob")]),
};

const assignBy = (program, url, value) => program.call("assign", { url, path: ["list"], value });

/** Runs `body` with a hub setting whose Ann and Bob use `writer`, or else JavaScript. */
async function withUsers(writer, body) {
  const language = writer in REQUESTS ? "javascript" : writer;
  // The C driver cannot create objects.
  const programs = [new Program("Ann", language), new Program("Bob", language === "c" ? "cpp" : language)];
  const setting = new SETTINGS.hub(...programs, hub);
  let count = 0;
  async function share(list) {
    const url = await setting.create(String(++count), { list, log: [] });
    await setting.ann.call("subscribe", { url });
    return url;
  }
  try {
    await setting.open();
    await body(setting, share);
  } finally {
    await setting.close();
    for (const program of programs) program.close();
  }
}

for (const writer of [...Object.keys(LANGUAGES), ...Object.keys(REQUESTS)]) {
  test(`${writer}: the rows and points of the table stay`, () => withUsers(writer, async (setting, share) => {
    for (const { name, before, after: value, stays } of table.grids) {
      const url = await share(before);
      const object = await observer.subscribe(url);
      const ids = () => elementIds(object.data.get("list")).map(({ client, clock }) => `${client}:${clock}`);
      const old = ids();
      await (REQUESTS[writer]?.(url, value) ?? assignBy(setting.ann, url, value));
      await setting.flush(setting.ann, url);
      // The reply follows the change.
      await observer.read(url, "/log");
      const found = ids().map((id) => (old.includes(id) ? old.indexOf(id) : null));
      assert.deepEqual({ name, value: object.toJSON().list, stays: found }, { name, value, stays });
    }
  }));

  test(`${writer}: two users' assignments merge`, () => withUsers(writer, async (setting, share) => {
    const { ann, bob } = setting;
    const urls = [];
    for (const { before } of merges) urls.push(await share(before));
    await setting.disconnect();
    for (const [n, url] of urls.entries()) {
      for (const value of merges[n].first) await (REQUESTS[writer]?.(url, value) ?? assignBy(bob, url, value));
      await setting.flush(bob, url);
      for (const value of merges[n].second) await assignBy(ann, url, value);
    }
    await setting.reconnect();
    const failures = [];
    for (const [n, url] of urls.entries()) {
      await setting.sync(url);
      const [result, other] = await Promise.all([ann, bob].map((program) => program.call("read", { url, path: ["list"] })));
      const { check, mayReport, ...work } = merges[n];
      try {
        assert.deepEqual([other, mayReport ? [] : await setting.reports(ann, url)], [result, []]);
        check(result);
      } catch (error) {
        failures.push(`${error.message}\n${JSON.stringify({ ...work, result })}`);
      }
    }
    assert.ok(failures.length === 0, `${failures.length} of ${merges.length} failed:\n${failures.slice(0, 3).join("\n")}`);
  }));
}
