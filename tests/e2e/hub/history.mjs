// History on one hub with several threads: the command, REST, the JavaScript client and an editor.
import { window } from "../../editors/dom.mjs"; // first: editors look for a page when they are loaded
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { isDeepStrictEqual } from "node:util";
import * as Y from "yjs";
import { ProseMirror } from "../../editors/prosemirror.mjs";
import { Chance } from "../../property/support.mjs";
import { until } from "../../support/until.mjs";
import { hocuspocus, yWebsocket } from "../support/providers.mjs";
import { as, asking, run, startHub, syncer, temporaryDirectory } from "../support/support.mjs";

const ALICE = "hyperty://example.org/alice";

function configFile(history, path = join(temporaryDirectory(), "hub.json")) {
  writeFileSync(path, JSON.stringify({ history }));
  return path;
}
const start = (config, data) => startHub({ data, more: ["--threads", "3", "--config", config] });

function client(t, to, name) {
  const made = syncer(to, name);
  t.after(() => made.close());
  return made;
}

/** Commands by Alice. */
function commands(to) {
  const { ok, fails } = asking(to);
  const lines = async (...args) => (await ok([...args, "--json", ...as("alice")])).split("\n").map((line) => JSON.parse(line));
  return {
    ok: (...args) => ok([...args, ...as("alice")]),
    fails: (args, why) => fails([...args, ...as("alice")], why),
    lines,
    json: async (...args) => (await lines(...args))[0],
  };
}

const hub = await start(configFile(["yjs://local/docs/**", { objects: "short/*", keep_versions: 2 }]));
test.after(async () => {
  await hub.stop();
  window.close();
});
const { ok, fails, lines, json } = commands(hub);

test("a revert does not turn a newer record or paragraph into the restored one", async () => {
  const paragraph = (text) => {
    const element = new Y.XmlElement("paragraph");
    element.insert(0, [new Y.XmlText(text)]);
    return element;
  };
  const doc = new Y.Doc();
  const [rows, page] = [doc.getArray("rows"), doc.getXmlFragment("page")];
  const replaceAll = (title) => {
    for (const list of [rows, page]) list.delete(0, list.length);
    rows.push([new Y.Map(Object.entries({ title, done: false }))]);
    page.push([paragraph(`buy ${title}`)]);
  };
  const file = join(temporaryDirectory(), "state.yjs");
  const upload = () => {
    writeFileSync(file, Y.encodeStateAsUpdate(doc));
    return ok("import", "docs/shopping", file);
  };
  for (const title of ["milk", "beer"]) {
    replaceAll(title);
    await upload();
  }
  await ok("revert", "docs/shopping", "--at", "1");

  // The author has not seen the revert, and deletes the beer.
  for (const list of [rows, page]) list.delete(0);
  writeFileSync(file, Y.encodeStateAsUpdate(doc));
  assert.match((await run(["import", "docs/shopping", file, ...as("alice")], hub.env)).stderr, /has changed nothing/);
  assert.deepEqual(JSON.parse(await ok("get", "docs/shopping", "--root", "rows")), [{ title: "milk", done: false }]);
  assert.equal(await ok("get", "docs/shopping", "--root", "page", "--as", "xml"), "<paragraph>buy milk</paragraph>");
  assert.match(await ok("revert", "docs/shopping", "--at", "1"), /nothing changed/);
});

test("the command lists, reads, exports, names and reverts versions", async () => {
  await ok("create", "docs/plan", "--data", '{"title":"Plan"}', "--access", "open");
  await asking(hub).ok(["set", "docs/plan", "/title", '"Plan B"', ...as("bob")]);
  await ok("set", "docs/plan", "/done", "true");
  const log = await lines("log", "docs/plan");
  assert.deepEqual(
    log.map(({ version, by }) => [version, by]),
    [[1, ALICE], [2, "hyperty://example.org/bob"], [3, ALICE]],
  );
  assert.deepEqual(await json("get", "docs/plan", "--at", "1"), { title: "Plan" });
  assert.equal(await json("get", "docs/plan", "/title", "--at", log[1].time), "Plan B");
  assert.equal(await ok("name", "docs/plan", "first draft", "--at", "2"), 'named version 2 of yjs://local/docs/plan "first draft"');
  assert.equal(await ok("export", "docs/plan", "--at", "first draft"), '{"title":"Plan B"}');
  const file = join(temporaryDirectory(), "old.yjs");
  await ok("export", "docs/plan", "--at", "1", "-o", file);
  const doc = new Y.Doc();
  Y.applyUpdate(doc, readFileSync(file));
  assert.deepEqual(doc.getMap("data").toJSON(), { title: "Plan" });

  assert.equal(await ok("revert", "docs/plan", "--at", "1"), "reverted yjs://local/docs/plan to 1, as version 4");
  assert.deepEqual(await json("get", "docs/plan"), { title: "Plan" });
  assert.match(await ok("log", "docs/plan", "-n", "3"), /^VERSION +TIME +BY\n2 +20\S+Z +\S+bob +"first draft"\n3 .*\n4 .*alice$/);
  await ok("name", "docs/plan", "first draft", "--delete");

  await fails(["get", "docs/plan", "--at", "9"], /has no version 9: its history has the versions 1 to 4/);
  await fails(["revert", "docs/plan", "--at", "first draft"], /has no version named "first draft"/);
  await asking(hub).fails(["log", "docs/plan", ...as("bob")], /bob may not read the history of.*it needs a rule for history/);
  await ok("create", "other");
  await fails(["log", "other"], /has no history: add it to "history"/);
  for (const wrong of [["revert", "docs/plan"], ["get", "docs/plan", "--at", ""], ["name", "docs/plan", "12"], ["log", "docs/plan", "-n", "x"]])
    assert.equal((await run(wrong, hub.env)).status, 2, wrong.join(" "));
});

test("REST has the same", async () => {
  const http = (method, path, body, headers) =>
    fetch(`http://127.0.0.1:${hub.port}/api/v1/objects/short%2Frest/${path}${path.includes("?") ? "&" : "?"}identity=${ALICE}`, {
      method,
      headers,
      body: body === undefined ? body : JSON.stringify(body),
    });
  const answer = async (...request) => (await http(...request)).json();
  const numbers = async (query) => (await answer("GET", `history?${query}`)).versions.map(({ version }) => version);
  await ok("create", "short/rest", "--data", '{"n":1}');
  assert.equal((await answer("PUT", "history/1", { name: "start" })).name, "start");
  for (const n of [2, 3, 4]) await http("PUT", "data/n", n);
  const { first, last } = await answer("GET", "history");
  assert.deepEqual([first, last], [3, 4]);
  assert.deepEqual(await Promise.all(["", "after=3", "before=4&limit=1", "named=true"].map(numbers)), [[1, 3, 4], [4], [3], [1]]);
  assert.equal(await answer("GET", "data/n?at=3"), 3);
  assert.equal((await answer("GET", "data?at=2")).error.reason, "no_version");
  const doc = new Y.Doc();
  Y.applyUpdateV2(doc, new Uint8Array(await (await http("GET", "update?at=start&format=yjs-v2")).arrayBuffer()));
  assert.equal(doc.getMap("data").get("n"), 1);

  const etag = { "If-Match": (await http("GET", "data")).headers.get("ETag") };
  assert.deepEqual(await answer("POST", "revert", { at: "start" }, etag), { version: 5, changed: true });
  assert.equal((await http("POST", "revert", { at: 4 }, etag)).status, 412);
  assert.equal((await http("DELETE", "history/start")).status, 204);
  assert.deepEqual(await numbers(""), [4, 5]);
  for (const wrong of [["GET", "history?limit=-1"], ["POST", "revert", {}], ["PUT", "history/5", {}], ["PUT", "data/n?at=4", 0]])
    assert.equal((await http(...wrong)).status, 400, wrong.join(" "));
});

test("the JavaScript client has the same, for those whom the rules name", async (t) => {
  const [alice, bob] = [client(t, hub, "alice"), client(t, hub, "bob")];
  const url = "yjs://local/docs/js";
  const rules = [{ effect: "allow", actions: ["read", "subscribe", "write", "history"], who: "*" }];
  const board = await alice.create(url, { n: 1 }, { access: { rules } });
  board.doc.getMap("data").set("n", 2);
  await alice.flush();
  const { versions, ...range } = await bob.history(url, { after: 1 });
  assert.deepEqual([range, versions.length, versions[0].by], [{ first: 1, last: 2 }, 1, ALICE]);
  assert.equal(await bob.readAt(url, versions[0].time, "/n"), 2);
  assert.equal((await bob.nameVersion(url, 1, "start")).version, 1);
  await assert.rejects(bob.nameVersion(url, 2, "start"), { code: 409, reason: "name_taken" });
  assert.equal((await bob.docAt(url, "start")).getMap("data").get("n"), 1);
  assert.deepEqual(await bob.revert(url, "start"), { version: 3, changed: true });
  await until(() => board.toJSON().n === 1, "the revert");
  await bob.removeVersionName(url, 1);
  assert.deepEqual((await bob.history(url, { named: true })).versions, []);
  await assert.rejects(bob.readAt(url, new Date(NaN)), { code: 400 });
});

test("an editor's past document reads as XML, and a revert reaches the open editor", async (t) => {
  const [writer, viewer] = [hocuspocus(t, hub.url, "docs/page"), yWebsocket(t, hub.url, "docs/page")];
  await until(() => writer.synced && viewer.synced, "the providers");
  const editor = new ProseMirror(writer.doc);
  t.after(() => editor.destroy());
  const chance = new Chance(1);
  const alice = client(t, hub, "alice");
  const snapshots = [];
  for (let round = 0; round < 3; ++round) {
    for (let i = 0; i < 15; ++i) editor.edit(chance);
    await until(() => isDeepStrictEqual(Y.snapshot(viewer.doc), Y.snapshot(writer.doc)), "the edits");
    const { last } = await alice.history("yjs://local/docs/page", { limit: 0 });
    snapshots.push({ version: last, content: editor.content(), xml: await ok("get", "docs/page", "--as", "xml") });
  }
  assert.notDeepEqual(snapshots[0].content, snapshots[2].content);
  const [oldest] = snapshots;
  assert.equal(await ok("get", "docs/page", "--as", "xml", "--at", `${oldest.version}`), oldest.xml);
  const rest = await fetch(`http://127.0.0.1:${hub.port}/api/v1/objects/docs%2Fpage/data?as=xml&at=${oldest.version}&identity=${ALICE}`);
  assert.equal((await rest.text()).trimEnd(), oldest.xml.trimEnd());
  for (const { version, content } of snapshots) {
    await alice.revert("yjs://local/docs/page", version);
    await until(() => isDeepStrictEqual(editor.content(), content), `version ${version} in the editor`);
  }
});

test("SIGHUP switches history on and off, and a wrong section changes nothing", async () => {
  const config = configFile([]);
  const own = await start(config);
  const mine = commands(own);
  const reload = async (history, line) => {
    const from = own.stderr.length;
    configFile(history, config);
    own.child.kill("SIGHUP");
    await own.until(({ stderr }) => line.test(stderr.slice(from)), "the reload");
  };
  await mine.ok("create", "a", "--data", '{"n":1}');
  await reload(["a"], /reloaded/);
  await mine.ok("set", "a", "/n", "2");
  await reload([{ objects: "b", keep_days: 0 }], /reload failed.*history\[0\]\.keep_days/);
  assert.deepEqual((await mine.lines("log", "a")).map(({ by }) => by), ["", ALICE]);
  const refused = await run(["hub", "--listen", "127.0.0.1:0", "--data", temporaryDirectory(), "--config", config]);
  assert.deepEqual([refused.status, /history\[0\]\.keep_days: expected a number/.test(refused.stderr)], [2, true]);
  await reload([], /reloaded/);
  await mine.fails(["log", "a"], /has no history/);
  await own.stop();
});

test("versions survive kill -9, a backup and a restore, and check reads them", async (t) => {
  const config = configFile(["**"]);
  const url = "comm://example.org/log";
  let own = await start(config);
  const { data } = own;
  const writer = client(t, own, "alice");
  await writer.create(url, { n: 1 });
  // Each third version fills a segment, so the kill interrupts the archiving of one.
  const large = "x".repeat(90_000);
  for (let n = 2; n <= 19; ++n) await writer.edit(url, [{ op: "set", pointer: "", value: { n, large: `${n}${large}` } }]);
  await own.stop("SIGKILL");
  await writer.close();
  const verify = async () => {
    const reader = client(t, own, "alice");
    assert.deepEqual((await reader.list()).map((entry) => entry.url), [url]);
    assert.equal((await reader.history(url)).versions.length, 19);
    for (let n = 1; n <= 19; ++n) assert.equal(await reader.readAt(url, n, "/n"), n);
    await reader.nameVersion(url, 5, "five");
    await reader.close();
    await own.stop();
  };
  own = await start(config, data);
  await verify();

  const [backup, restored] = [join(temporaryDirectory(), "backup.db"), temporaryDirectory()];
  const offline = asking(own).ok;
  assert.match(await offline(["check", data]), /^ok: 1 object in /);
  assert.match(await offline(["backup", backup, "--data", data]), /^backed up 1 object /);
  await offline(["restore", backup, "--data", restored]);
  own = await start(config, restored);
  await verify();

  const bytes = readFileSync(backup);
  // The parts of a history are stored after their object.
  bytes[bytes.lastIndexOf("x".repeat(1000)) + 500] ^= 1;
  writeFileSync(backup, bytes);
  const { status, stdout } = await run(["check", backup]);
  assert.equal(status, 1);
  assert.match(stdout, /^damaged: comm:\/\/example.org\/log: a part of its history/);
});

test("both benchmark jobs verify their results", async () => {
  for (const [job, workload] of [["write", "text"], ["read", "rows"]]) {
    const size = ["--operations", job === "write" ? "300" : "3", "--rounds", "1"];
    assert.equal((await asking(hub).json(["bench", "history", "--job", job, "--workload", workload, ...size, "--json"])).ok, true);
  }
});
