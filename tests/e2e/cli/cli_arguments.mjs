// The command line itself: help, and what cannot be meant (status 2, one line, before anything is
// connected to).
import assert from "node:assert/strict";
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { run, temporaryDirectory } from "../support/support.mjs";

const COMMANDS = ["hub", "token", "demo", "create", "get", "set", "delete", "watch", "ls", "info", "compact", "log", "revert", "name", "export", "import", "rejected", "invite", "kick",
  "access", "transfer", "accept", "decline", "execute", "event", "policy", "engine", "bench", "peer", "peers", "join", "found", "recover", "drop", "feed"];
// Nothing listens there: whoever connects gets status 1 instead of 2.
const nowhere = { SYNCLINE_HUB: "ws://127.0.0.1:1" };

async function refused(args, why, env = nowhere) {
  const { status, stdout, stderr } = await run(args, env);
  assert.equal(status, 2, `syncline ${args.join(" ")}: ${stderr}`);
  assert.equal(stdout, "");
  assert.match(stderr, why);
  assert.match(stderr, /^syncline: .*\n$/, "one line");
}

test("help and version are results", async () => {
  const help = await run(["--help"]);
  assert.equal(help.status, 0);
  assert.equal(help.stderr, "");
  for (const command of COMMANDS) assert.match(help.stdout, new RegExp(`^  ${command} `, "m"));
  assert.match((await run(["--version"])).stdout, /^syncline \d+\.\d+\.\d+$/);
});

for (const command of COMMANDS) {
  test(`${command} --help shows examples`, async () => {
    const { status, stdout } = await run([command, "--help"]);
    assert.equal(status, 0);
    assert.match(stdout, new RegExp(`Examples:\n(.*\n)*.*syncline ${command}`));
  });
}

test("without a command the help goes to standard error", async () => {
  const { status, stdout, stderr } = await run([]);
  assert.equal(status, 2);
  assert.equal(stdout, "");
  assert.match(stderr, /Usage: syncline/);
});

test("unknown commands, options and missing arguments", async () => {
  await refused(["frobnicate"], /unknown command frobnicate \(/);
  await refused(["--frobnicate"], /unknown option --frobnicate/);
  await refused(["lst"], /unknown command lst; did you mean ls\?/);
  await refused(["rm", "comm://a/b"], /did you mean delete\?/);
  await refused(["get", "comm://a/b", "--hlep"], /--hlep; did you mean --help\?/);
  await refused(["create", "comm://a/b", "--acess", "open"], /did you mean --access\?/);
  await refused(["policy", "chek"], /did you mean check\?/);
  await refused(["bench", "engine", "--frobnicate"], /see: syncline bench engine --help/);
  await refused(["get"], /URL is required \(see: syncline get --help\)/);
  await refused(["set", "comm://a/b", "/x"], /JSON is required/);
  await refused(["ls", "--nonsense"], /--nonsense/);
  await refused(["set", "comm://a/b", "/x", '"y"', "--text", "--replace"], /--replace/);
  await refused(["rejected", "--merge", "--data", "x.db"], /need an object URL/);
  await refused(["rejected", "comm://a/b", "--merge", "--rename", "comm://a/c", "--data", "x.db"], /--merge/);
});

test("what comes later says so", async () => {
  for (const command of ["patch", "soak"]) {
    await refused([command, "some", "--thing"], /not in this version/);
  }
  await refused(["set", "comm://a/b", "/0", "5", "--root", "page:xml"], /editing XML is not supported/);
  await refused(["delete", "comm://a/b", "/0", "--root", "page:xml"], /editing XML is not supported/);
  await refused(["watch", "comm://a/b", "--root", "page:xml"], /watching XML is not supported/);
});

test("malformed JSON names the place, and how a string is written", async () => {
  await refused(["set", "comm://a/b", "/x", '{"a":}'], /is not valid JSON.*column 6/);
  await refused(["set", "comm://a/b", "/x", "hello"], /'"hello"'/);
  await refused(["create", "comm://a/b", "--data", "{"], /--data is not valid JSON/);
  await refused(["create", "comm://a/b", "--data", "[1]"], /--data must be a JSON object/);
  await refused(["set", "comm://a/b", "/x", "3", "--text"], /--text needs a JSON string/);
  await refused(["set", "comm://a/b", "/x", "9007199254740993"], /too large to be kept exactly.*'"9007199254740993"'/);
});

test("malformed pointers, roots, URLs, identities and hubs", async () => {
  await refused(["get", "comm://a/b", "title"], /"title" must start with "\/"/);
  await refused(["watch", "comm://a/b", "/~2"], /~/);
  await refused(["delete", "comm://a/b", "x"], /must start with/);
  await refused(["get", "comm://a/b", "--root", "notes:txt"], /map, array, text or xml, not txt/);
  await refused(["get", "comm://"], /SCHEME:\/\/DOMAIN\/PATH/);
  await refused(["create", "comm:/x"], /invalid object URL "comm:\/x"/);
  await refused(["get", ""], /empty|URL/);
  await refused(["create", "comm://a/b?query"], /"comm:\/\/a\/b\?query"/);
  await refused(["ls", "--identity", "bob"], /hyperty:\/\/DOMAIN\/NAME/);
  await refused(["create", "comm://a/b", "--invite", "bob"], /"bob"/);
  await refused(["ls", "--hub", "http://127.0.0.1:4455"], /ws:\/\/127\.0\.0\.1:4455/);
  await refused(["ls"], /WebSocket URL/, { SYNCLINE_HUB: "somewhere" });
  await refused(["hub", "--listen", "everywhere"], /HOST:PORT/);
});

test("access is a preset or a file of rules", async () => {
  await refused(["create", "comm://a/b", "--access", "secret"], /invalid access "secret": expected owner, open, private, members or a rules file/);
  const rules = join(temporaryDirectory(), "rules.json");
  writeFileSync(rules, '{"rules": [}');
  await refused(["create", "comm://a/b", "--access", rules], /rules\.json: .*column/);
  writeFileSync(rules, '{"rules": [{"effect": "allow", "action": "read", "who": "*"}]}');
  await refused(["create", "comm://a/b", "--access", rules], /rules\.json: .*rule 1: unknown field "action"/);
});

test("import and export know their formats", async () => {
  await refused(["export", "comm://a/b", "--format", "yaml"], /invalid --format "yaml": expected json, yjs-v1 or yjs-v2/);
  await refused(["export", "comm://a/b", "--format", "yjs-v1", "--root", "x"], /--root applies only to JSON/);
  await refused(["import", "comm://a/b", "board.json", "--format", "yaml"], /invalid --format "yaml": expected json, yjs-v1 or yjs-v2/);
});

test("without a hub the message says how to start one", async () => {
  for (const args of [["ls"], ["get", "comm://a/b"], ["create", "comm://a/b"], ["set", "comm://a/b", "/n", "-5"],
    ["watch", "comm://a/b"], ["delete", "comm://a/b"], ["info", "comm://a/b"], ["export", "comm://a/b"]]) {
    const { status, stdout, stderr } = await run(args, nowhere);
    assert.equal(status, 1, args[0]);
    assert.equal(stdout, "");
    assert.match(stderr, /^syncline: no hub answers at ws:\/\/127\.0\.0\.1:1\b.*`syncline hub`.*\n$/);
  }
});

test("files that cannot be read or are not what they seem fail before anything is connected to", async () => {
  const directory = temporaryDirectory();
  const missing = await run(["import", "comm://a/b", join(directory, "none.json")], nowhere);
  assert.equal(missing.status, 1);
  assert.match(missing.stderr, /cannot read .*none\.json: No such file/);
  for (const option of ["--access", "--schema"]) {
    const { status, stderr } = await run(["create", "comm://a/b", option, join(directory, "none.json")], nowhere);
    assert.equal(status, 1);
    assert.match(stderr, /cannot read .*none\.json: No such file/);
  }
  const data = join(directory, "none.db");
  const rejected = await run(["rejected", "--data", data], nowhere);
  assert.equal(rejected.status, 1);
  assert.match(rejected.stderr, /data file not found: .*none\.db/);
  assert.ok(!existsSync(data));
  const folder = await run(["import", "comm://a/b", directory, "--format", "json"], nowhere);
  assert.match(folder.stderr, /is a directory/);
  const update = join(directory, "broken.yjs");
  writeFileSync(update, "this is no update");
  const broken = await run(["import", "comm://a/b", update], nowhere);
  assert.equal(broken.status, 1);
  assert.match(broken.stderr, /broken\.yjs is not a valid Yjs update/);
});
