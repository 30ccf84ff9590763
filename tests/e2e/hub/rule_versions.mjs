// The version of a set of rules: what a new set gets, what a stored one keeps, and who warns of version 1.
import assert from "node:assert/strict";
import test from "node:test";
import { writeTemporary } from "../support/identity_provider.mjs";
import { objectPath, restClient } from "../support/rest_client.mjs";
import { as, run, startHub, syncer, unique } from "../support/support.mjs";

const DENY = { effect: "deny", actions: "write", who: "*", path: "/list/*/approved" };
const RULES = [{ effect: "allow", actions: ["read", "write", "administer"], who: "*" }, DENY];
const APPROVE = [{ op: "set", pointer: "/list/-", value: { approved: true } }];

async function start(t) {
  const hub = await startHub();
  const ann = syncer(hub, "ann");
  t.after(() => ann.close().finally(() => hub.stop()));
  return { hub, ann, rest: restClient(hub, "ann") };
}

test("each way to give new rules means version 2", async (t) => {
  const { hub, ann, rest } = await start(t);
  const access = { rules: RULES };
  const file = writeTemporary(access, "rules.json");
  const data = { list: [] };
  const command = (...words) => run([...words, ...as("ann")], hub.env);
  const ways = {
    create: (url) => ann.create(url, data, { access }),
    setAccess: (url) => ann.create(url, data).then(() => ann.setAccess(url, access)),
    POST: (url) => rest.send("POST", "/api/v1/objects", JSON.stringify({ url, data, access })),
    PUT: async (url) => {
      await ann.create(url, data);
      await rest.send("PUT", `${objectPath(url)}/access`, JSON.stringify(access));
    },
    command: (url) => command("create", url, "--data", JSON.stringify(data), "--access", file),
  };
  for (const [way, give] of Object.entries(ways)) {
    const url = unique();
    await give(url);
    assert.equal((await ann.describe(url)).access.version, 2, way);
    await assert.rejects(ann.edit(url, APPROVE), { code: 403 }, way);
  }
});

test("version 1 survives being written back, and info and check name it", async (t) => {
  const { hub, ann } = await start(t);
  const [weak, sound] = [unique(), unique()];
  await ann.create(weak, { list: [] }, { access: { version: 1, rules: RULES } });
  await ann.create(sound, { list: [] }, { access: { rules: RULES } });
  await ann.setAccess(weak, (await ann.describe(weak)).access);
  await ann.edit(weak, APPROVE);

  const warning = /may let a write past rule 2/;
  const info = async (url) => JSON.stringify(await run(["info", url, ...as("ann")], hub.env));
  assert.match(await info(weak), warning);
  assert.doesNotMatch(await info(sound), warning);
  await hub.stop();
  const { status, stderr } = await run(["check", "--data", hub.data]);
  assert.deepEqual([status, stderr.includes(weak), stderr.includes(sound)], [0, true, false]);
  assert.match(stderr, warning);
});

test("hub-wide rules must name a version that affects them", async () => {
  const check = (access) =>
    run(["hub", "--check-config", "--config", writeTemporary({ access }, "hub.json")]);
  const { status, stderr } = await check({ rules: [DENY] });
  assert.notEqual(status, 0);
  assert.match(stderr, /needs a version, because the effect of rule 1/);
  for (const access of [
    { version: 1, rules: [DENY] },
    { rules: [{ effect: "deny", actions: "delete", who: "anonymous" }] },
  ])
    assert.equal((await check(access)).status, 0);
});
