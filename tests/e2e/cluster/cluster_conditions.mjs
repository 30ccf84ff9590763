// Conditional writes on three hubs that are killed in turn. tests/sim/conditions_test.cpp explains the check.
import assert from "node:assert/strict";
import test from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { until } from "../../support/until.mjs";
import { NatsServer, ready, RECOVERY, startMember } from "../support/nats.mjs";
import { syncer } from "../support/support.mjs";

const KILLS = Number(process.env.SYNCLINE_KILLS ?? 2);

/** Throws unless some order of `calls` explains them all. */
function checkLinearizable(calls, last) {
  const swaps = new Map(calls.filter(({ token }) => token).map((call) => [call.token, call]));
  const chain = [last];
  while (chain.at(-1)) chain.push(swaps.get(chain.at(-1)).expected);
  const versions = new Map(chain.reverse().map((token, version) => [token, version]));
  const earliest = Array(chain.length + 1).fill(0);
  const latest = Array(chain.length + 1).fill(Infinity);
  for (const { outcome, expected, token, start, end, count } of calls) {
    const isApplied = versions.has(token);
    if (outcome !== "unknown_outcome") assert.equal(isApplied, outcome === "swapped", `the outcome of ${token} was ${outcome}`);
    const seen = versions.get(expected);
    assert.notEqual(seen, undefined, `${expected} was read, and is lost`);
    if (outcome === "read" || isApplied) earliest[seen + 1] = Math.max(earliest[seen + 1], start);
    if (outcome === "read") latest[seen] = Math.min(latest[seen], end);
    if (outcome === "swapped" || outcome === "test_failed") latest[seen + 1] = Math.min(latest[seen + 1], end);
    if (outcome === "swapped") assert.equal(count, seen + 1);
  }
  assert.equal(latest.at(-1), Infinity, "a test failed for the last value");
  for (let version = 1, time = 0; version < chain.length; version++) {
    time = Math.max(time, earliest[version]);
    assert.ok(time <= latest[version], `no time fits the swap of ${chain[version]}`);
  }
}

test("conditional writes are linearizable across kills and takeovers", async (t) => {
  const nats = await new NatsServer().start();
  const hubs = await Promise.all([0, 1, 2].map(() => startMember(nats.url)));
  const clients = [0, 1, 2, 0, 1, 2].map((hub, i) => syncer(hubs[hub], `clerk${i}`));
  t.after(async () => {
    await Promise.all(clients.map((client) => client.close()));
    await Promise.all(hubs.map((hub) => hub.stop()));
    await nats.kill();
  });
  await ready(...hubs);
  await clients[0].create("desk", { token: "", count: 0 }, { access: "open" });

  const calls = [];
  let [ticks, swapped, isRunning] = [0, 0, true];
  async function readAndSwap(client) {
    const start = ++ticks;
    const [expected] = (await client.edit("desk", [{ op: "get", pointer: "/token" }])).results;
    calls.push({ outcome: "read", expected, start, end: ++ticks });
    const call = { expected, token: `t${ticks}`, start: ++ticks };
    const ops = [{ op: "test", pointer: "/token", value: expected }, { op: "set", pointer: "/token", value: call.token }, { op: "increment", pointer: "/count" }];
    const answer = await client.edit("desk", ops).catch((error) => error);
    if (answer.results) swapped++;
    calls.push({ ...call, end: ++ticks, outcome: answer.reason ?? "swapped", count: answer.results?.[2] });
  }
  const working = clients.map(async (client) => {
    while (isRunning) await readAndSwap(client).catch(() => sleep(100));
  });
  const progress = (from = swapped) => until(() => swapped >= from + 50, "further swaps", RECOVERY);
  try {
    for (let kill = 0; kill < KILLS; kill++) {
      await progress();
      const owned = await Promise.all(hubs.map((hub) => hub.metric("cluster_objects_owned")));
      const owner = owned.indexOf(Math.max(...owned));
      await hubs[owner].stop("SIGKILL");
      await progress();
      hubs[owner] = await startMember(nats.url, { port: new URL(hubs[owner].url).port });
      await ready(...hubs);
    }
  } finally {
    isRunning = false;
    await Promise.all(working);
  }

  const { token } = await clients[0].read("desk");
  checkLinearizable(calls, token);
  t.diagnostic(`${calls.length} calls, ${swapped} swaps, ${calls.filter(({ outcome }) => outcome === "unknown_outcome").length} unknown`);
  const staleRead = { outcome: "read", expected: "", start: ++ticks, end: ++ticks };
  assert.throws(() => checkLinearizable([...calls, staleRead], token), /no time fits/);
});
