// The command on a data file: objects begin and change without a hub, a command that is killed in
// the middle breaks nothing, and what was written goes up once.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { Running, run, startHub, temporaryDirectory } from "../support/support.mjs";

const URL = "comm://example.org/offline";
const file = join(temporaryDirectory(), "alice.db");
const nowhere = { SYNCLINE_HUB: "ws://127.0.0.1:1", SYNCLINE_DATA: file };
const numbers = async (env) => {
  const got = await run(["get", URL, "/list"], env);
  assert.equal(got.status, 0, got.stderr);
  return JSON.parse(got.stdout);
};
const once = (list) => assert.equal(new Set(list).size, list.length, `twice: ${list}`);

const done = [];

test("an object begins without a hub", async () => {
  const made = await run(["create", URL, "--data", '{"list":[]}', "--access", "open"], nowhere);
  assert.equal(made.status, 0, made.stderr);
  assert.match(made.stderr, /will sync when the hub/);
  assert.deepEqual(await numbers(nowhere), []);
});

test("kill -9 in the middle of an edit loses nothing that was done", async () => {
  for (let i = 1; i <= 8; ++i) {
    const edit = new Running(["set", URL, "/list/-", String(i)], nowhere);
    // Each is killed a little later than the one before; the last ones come to their end.
    if (i <= 6) setTimeout(() => edit.child.kill("SIGKILL"), i * 20);
    const { status } = await edit.exited;
    if (status === 0) done.push(i);
  }
  assert.ok(done.length >= 2);
  const list = await numbers(nowhere);
  once(list);
  for (const i of done) assert.ok(list.includes(i), `${i} was done and is lost: ${list}`);
});

test("what was written goes up once", async () => {
  const before = await numbers(nowhere);
  const hub = await startHub();
  const more = await run(["set", URL, "/list/-", "99"], { ...hub.env, SYNCLINE_DATA: file });
  assert.equal(more.status, 0, more.stderr);
  assert.equal(more.stderr, "");
  assert.deepEqual(await numbers(hub.env), [...before, 99]);
  await run(["set", URL, "/list/-", "100"], { ...hub.env, SYNCLINE_DATA: file });
  assert.deepEqual(await numbers(hub.env), [...before, 99, 100]);
  const rejected = await run(["rejected"], { ...hub.env, SYNCLINE_DATA: file });
  assert.deepEqual([rejected.status, rejected.stdout], [0, ""]);
  await hub.stop();
});

/** Commands of somebody with a data file of their own. */
function person(name, hub) {
  const data = join(temporaryDirectory(), `${name}.db`);
  const identity = `hyperty://example.org/${name}`;
  const env = { SYNCLINE_DATA: data };
  const ask = async (line, url) => {
    const { status, stdout, stderr } = await run([...line, "--identity", identity], { ...env, SYNCLINE_HUB: url });
    return { status, stdout, stderr };
  };
  return { online: (...line) => ask(line, hub.url), offline: (...line) => ask(line, nowhere.SYNCLINE_HUB) };
}
const succeeds = (answer, stdout = "") => assert.deepEqual(answer, { status: 0, stdout, stderr: "" });
const holds = (answer, value) => {
  succeeds(answer, answer.stdout);
  assert.deepEqual(JSON.parse(answer.stdout), value);
};
const fails = ({ status, stdout, stderr }, why) => {
  assert.deepEqual([status, stdout], [1, ""], stderr);
  assert.match(stderr, /^syncline: .*\n$/);
  assert.match(stderr, why);
};
const kept = ({ status, stderr }, why) => {
  assert.equal(status, 0, stderr);
  assert.match(stderr, why);
};

test("get prints what the hub has, or says that it prints what is kept", async () => {
  const hub = await startHub();
  const [alice, bob] = [person("alice", hub), person("bob", hub)];
  const url = "comm://example.org/newest";
  succeeds(await bob.online("create", url, "--access", "open", "--data", '{"x":1}'));
  succeeds(await alice.online("get", url), '{"x":1}');
  succeeds(await bob.online("set", url, "/x", "2"));
  succeeds(await alice.online("get", url), '{"x":2}');
  const old = await alice.offline("get", url);
  assert.deepEqual([old.status, old.stdout], [0, '{"x":2}']);
  assert.match(old.stderr, /showing the local copy in .*alice\.db: .*no hub answers/);
  fails(await alice.offline("get", "comm://example.org/unknown"), /no hub answers/);
  succeeds(await bob.online("delete", url));
  fails(await alice.online("get", url), /deleted/);
  fails(await alice.online("get", url), /deleted/);
  await hub.stop();
});

test("what the hub refuses fails, and what was refused later waits for better rules", async () => {
  const hub = await startHub();
  const [alice, bob] = [person("alice", hub), person("bob", hub)];
  const url = "comm://example.org/rules";
  succeeds(await bob.online("create", url, "--access", "open", "--data", '{"x":1}'));
  succeeds(await alice.online("set", url, "/x", "2"));
  succeeds(await bob.online("access", url, "owner"));
  fails(await alice.online("set", url, "/x", "3"), /read only/);
  succeeds(await bob.online("access", url, "open"));
  succeeds(await alice.online("set", url, "/x", "4"));
  kept(await alice.offline("set", url, "/x", "5"), /will sync when the hub/);
  succeeds(await bob.online("access", url, "owner"));
  for (const when of ["when it is rejected", "later"]) {
    const told = await alice.online("rejected");
    const changes = JSON.parse(told.stdout).changes.map(({ path, by }) => [path, by]);
    assert.deepEqual(changes, [[["x"], "hyperty://example.org/alice"]], when);
  }
  succeeds(await bob.online("access", url, "open"));
  assert.equal((await alice.online("rejected", url, "--resume")).status, 0);
  succeeds(await bob.online("get", url), '{"x":5}');
  succeeds(await alice.online("rejected"));
  succeeds(await bob.online("delete", url));
  fails(await alice.online("set", url, "/x", "6"), /deleted/);
  await hub.stop();
});

test("an object whose URL was taken is named, holds up no other, and is decided about", async () => {
  const hub = await startHub();
  const [alice, bob] = [person("alice", hub), person("bob", hub)];
  const [renamed, merged, dropped, other] = ["renamed", "merged", "dropped", "other"].map((name) => `comm://example.org/taken-${name}`);
  for (const url of [renamed, merged, dropped, other])
    kept(await alice.offline("create", url, "--data", '{"mine":1}'), /will sync when the hub/);
  for (const url of [renamed, merged, dropped])
    succeeds(await bob.online("create", url, "--access", "open", "--data", '{"theirs":1}'));
  succeeds(await alice.online("set", other, "/n", "1"));
  holds(await bob.online("get", other), { mine: 1, n: 1 });
  kept(await alice.online("set", renamed, "/n", "1"), /saved in .*rejected \S+taken-renamed --data \S+alice\.db --rename URL, --merge or --discard/);
  const waiting = (await alice.online("rejected")).stdout.split("\n").map(JSON.parse);
  assert.deepEqual(waiting.map(({ url, id, reason }) => [url, id, reason]), [dropped, merged, renamed].map((url) => [url, 0, "exists"]));
  succeeds(await alice.online("rejected", renamed, "--rename", `${renamed}-2`));
  holds(await bob.online("get", `${renamed}-2`), { mine: 1, n: 1 });
  succeeds(await alice.online("rejected", merged, "--merge"));
  holds(await bob.online("get", merged), { theirs: 1, mine: 1 });
  assert.equal((await alice.online("rejected", dropped, "--discard")).status, 0);
  succeeds(await alice.online("get", dropped), '{"theirs":1}');
  succeeds(await alice.online("rejected"));
  fails(await alice.online("rejected", merged, "--merge"), /has no URL conflict/);
  await hub.stop();
});

test("a reordering is rejected, and an edition other than 1 is wrong usage", async () => {
  const hub = await startHub();
  const alice = person("alice", hub);
  const url = "comm://example.org/edition";
  const reversed = '[{"id":"b"},{"id":"a"}]';
  succeeds(await alice.online("create", url, "--data", '{"cards":[{"id":"a"},{"id":"b"}]}', "--access", "open", "--edition", "1"));
  fails(await alice.online("set", url, "/cards", reversed), /strict_lists/);
  const move = await run(["edit", url, '[{"op":"move","from":"/cards/0","pointer":"/cards/1"}]'], hub.env);
  assert.deepEqual([move.status, /strict_lists/.test(move.stderr)], [1, true], move.stderr);
  for (const edition of ["0", "2", "-1", "1.5", "new"]) {
    for (const { status, stderr } of [await alice.online("get", url, "--edition", edition), await run(["get", url, "--edition", edition], hub.env)]) {
      assert.equal(status, 2, stderr);
      assert.match(stderr, /unknown edition .*: the only one is 1/);
    }
  }
  const bob = person("bob", hub);
  kept(await bob.offline("create", url), /will sync when the hub/);
  assert.equal(JSON.parse((await bob.online("rejected", url, "--discard")).stdout).reason, "exists");
  succeeds(await bob.online("rejected"));
  await hub.stop();
});

test("what no hub takes is named and holds up nothing else", async () => {
  const config = join(temporaryDirectory(), "hub.json");
  writeFileSync(config, JSON.stringify({ limits: { object_bytes: 1_000_000 } }));
  const hub = await startHub({ more: ["--config", config] });
  const alice = person("alice", hub);
  const [large, small] = ["comm://example.org/large", "comm://example.org/small"];
  const input = JSON.stringify({ much: "x".repeat(17 << 20) });
  const data = join(temporaryDirectory(), "large.db");
  const made = await run(["create", large, "--data", "-"], { SYNCLINE_HUB: nowhere.SYNCLINE_HUB, SYNCLINE_DATA: data }, input);
  kept(made, /will sync when the hub/);
  const env = { ...hub.env, SYNCLINE_DATA: data };
  assert.deepEqual(await run(["create", small], env), { status: 0, stdout: "", stderr: "" });
  assert.deepEqual(await run(["set", small, "/n", "1"], env), { status: 0, stdout: "", stderr: "" });
  const rejected = JSON.parse((await run(["rejected"], env)).stdout);
  assert.deepEqual([rejected.url, rejected.reason], [large, "too_large"]);
  succeeds(await alice.online("get", small), '{"n":1}');
  await hub.stop();
});

test("commands on one file wait for each other", async () => {
  const hub = await startHub();
  const alice = person("alice", hub);
  const url = "comm://example.org/many";
  succeeds(await alice.online("create", url, "--data", '{"list":[]}'));
  const answers = await Promise.all([1, 2, 3, 4].map((n) => alice.online("set", url, "/list/-", String(n))));
  for (const answer of answers) succeeds(answer);
  const { stdout } = await alice.online("get", url, "/list");
  assert.deepEqual(JSON.parse(stdout).sort(), [1, 2, 3, 4]);
  await hub.stop();
});

test("an object that no hub has heard of is deleted here", async () => {
  const hub = await startHub();
  const alice = person("alice", hub);
  const url = "comm://example.org/unsent";
  kept(await alice.offline("create", url), /will sync when the hub/);
  fails(await alice.offline("delete", url, "/nope"), /nothing is at \/nope/);
  succeeds(await alice.offline("delete", url));
  fails(await alice.online("get", url), /no object/);
  await hub.stop();
});
