// Copies of the JavaScript client whose object no grant covers any more.
import "fake-indexeddb/auto";
import assert from "node:assert/strict";
import { createSecretKey, randomBytes } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import test from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { editorDocument, indexedDbStorage, Syncer } from "@syncline/client";
import { WebSocket } from "ws";
import { becomes, until } from "../../support/until.mjs";
import { signToken, writeTemporary } from "../support/identity_provider.mjs";
import { NoNetwork } from "../support/js_support.mjs";
import { configWith } from "../support/login_support.mjs";
import { hooks, mount, React } from "../support/react_support.mjs";
import { holds, startHub, unique } from "../support/support.mjs";
import { newSecret } from "../support/webhook_receiver.mjs";

/** The backend lets everyone write below `backend/`, except Ann in the objects of `withdrawn`. */
const withdrawn = new Set();
const backend = createServer(async (request, response) => {
  const { url, subject } = (await json(request)).data;
  if (!url.includes("/backend/") || (subject === "ann" && withdrawn.has(url))) response.writeHead(403).end();
  else response.end('{"role":"writer"}');
});
await once(backend.listen(0, "127.0.0.1"), "listening");

const secret = randomBytes(32).toString("base64");
const config = configWith({
  secret,
  grants: [{ who: "*", object: "comm://example.org/teams/{claim:team}/**", role: "writer" }],
  authorize_url: `http://127.0.0.1:${backend.address().port}/`,
  authorize_secret: newSecret(),
  authorize_cache: 1,
});
const hub = await startHub({ more: ["--config", writeTemporary(config, "hub.json")] });
const syncers = [];
test.after(async () => {
  await Promise.all(syncers.map((syncer) => syncer.close()));
  await hub.stop();
  backend.close();
  backend.closeAllConnections();
});

/** `moveTo` gives the user a token for another team, and `sent` has the first byte of each of her messages. */
function start(sub, { database, team = "north", ...options } = {}) {
  const sent = [];
  class Recording extends WebSocket {
    send(frame) {
      sent.push(frame[0]);
      super.send(frame);
    }
  }
  const token = () => signToken({ alg: "HS256", privateKey: createSecretKey(secret, "utf8") }, { sub, team });
  const syncer = new Syncer({ url: hub.url, token, WebSocket: Recording, storage: database && indexedDbStorage(database), ...options });
  syncers.push(syncer);
  const moveTo = (other) => {
    team = other;
    syncer.reconnect();
  };
  return Object.assign(syncer, { sent, moveTo });
}

const [CREATE, SUBSCRIBE] = [2, 4];
const NOT_FOUND = { code: 404, reason: "not_found" };
const bob = start("bob");
const newReport = (folder = "teams/north") => bob.create(unique(`${folder}/report`), { lines: [] }, { access: "open" });
const arrives = (report) => holds(report, () => report.value.lines.join() === "typed", "the edit");
const losesGrant = (copy) => becomes(() => copy.mayWrite, "none");

/** The copies that stay open. */
const STAYING = {
  "a subscribed copy": async (ann) => ann.subscribe((await newReport()).url),
  "an opened copy": async (ann) => ann.open((await newReport()).url),
  "the owner's opened copy": (ann) => ann.open(unique("teams/north/report"), { initial: { lines: [] }, access: "open" }),
};

for (const [kind, open] of Object.entries(STAYING)) {
  test(`${kind} keeps its writes, and goes on when the grant returns`, async () => {
    const ann = start("ann", { database: unique() });
    const copy = await open(ann);
    const [report, editor, seen] = [await bob.subscribe(copy.url), editorDocument(copy), []];
    copy.on("access", () => seen.push(copy.mayWrite));
    ann.sent.length = 0;
    ann.moveTo("south");
    await losesGrant(copy);
    await Promise.all([copy.flush(), ann.flush()]);
    assert.deepEqual([copy.ended, copy.waiting.reason, editor.readOnly], [null, "not_found", true]);

    copy.value.lines.push("typed");
    await assert.rejects(copy.flush(), NOT_FOUND);
    await assert.rejects(ann.flush(), NOT_FOUND);
    await assert.rejects(copy.upload(new Uint8Array(1)), NOT_FOUND);
    await assert.rejects(ann.signOut(), { reason: "unsent_edits" });
    assert.deepEqual([copy.pending, await ann.rejected(), ann.sent.includes(CREATE)], [1, [], false]);

    ann.moveTo("north");
    await arrives(report);
    assert.deepEqual([seen, copy.waiting, editor.readOnly], [["none", "all"], null, false]);
  });
}

test("a copy without a grant does not poll, is not loaded at a start, and does not block a sign-out", async () => {
  const database = unique();
  const ann = start("ann", { database });
  const copy = await ann.open((await newReport()).url);
  ann.moveTo("south");
  await losesGrant(copy);
  ann.sent.length = 0;
  await sleep(1200);
  assert.ok(!ann.sent.includes(SUBSCRIBE));
  await ann.close();

  const offline = start("ann", { database, WebSocket: NoNetwork });
  await offline.flush();
  assert.deepEqual([await offline.objects(), offline.subscriptions.objects], [[copy.url], []]);
  assert.equal((await offline.subscribe(copy.url)).mayWrite, "none");
  await offline.close();
  await start("ann", { database, team: "south" }).signOut({ timeout: Infinity });
});

test("the edit of a closed copy stays unsent until the grant returns", async () => {
  const [database, report] = [unique(), await newReport()];
  const online = start("ann", { database });
  await online.subscribe(report.url);
  await online.close();
  const offline = start("ann", { database, WebSocket: NoNetwork });
  (await offline.subscribe(report.url)).value.lines.push("typed");
  await offline.close();

  const ann = start("ann", { database, team: "south" });
  await assert.rejects(ann.flush(), NOT_FOUND);
  await ann.unsubscribe(report.url);
  await assert.rejects(ann.flush(), NOT_FOUND);
  assert.deepEqual([await ann.rejected(), ann.subscriptions.objects], [[], []]);
  ann.moveTo("north");
  await arrives(report);
});

test("a hook shows whether a grant lets the user write", async (t) => {
  const [ann, report] = [start("ann", { database: unique() }), await newReport()];
  function Report() {
    const { object, error } = hooks.useObject(ann, report.url);
    const canWrite = hooks.useCan(object, "write");
    return String(error?.code ?? canWrite);
  }
  const page = mount(t, React.createElement(Report));
  await page.shows("true");
  ann.moveTo("south");
  await page.shows("false");
  await ann.flush();
  assert.deepEqual(await ann.objects(), [report.url]);
  ann.moveTo("north");
  await page.shows("true");
});

test("without a grant or a copy, create fails with 403 and subscribe with 404", async () => {
  const [ann, { url }] = [start("ann", { database: unique(), team: "south" }), await newReport()];
  await assert.rejects(ann.create(`${url}-2`), { code: 403 });
  await assert.rejects(ann.open(url), { code: 403 });
  await assert.rejects(ann.subscribe(url), NOT_FOUND);
  assert.deepEqual(await ann.objects(), []);
});

test("after the backend's denial, a copy goes on at reconnect(), open or flush", async () => {
  const reports = [await newReport("backend"), await newReport("backend"), await newReport("backend")];
  const [asking, anns] = [start("ann"), reports.map(() => start("ann"))];
  const copies = await Promise.all(reports.map(({ url }, at) => anns[at].subscribe(url)));
  for (const { url } of reports) withdrawn.add(url);
  await Promise.all(copies.map(losesGrant));
  for (const { value } of copies) value.lines.push("typed");

  withdrawn.clear();
  // The hub still has the denial in its cache.
  anns[0].reconnect();
  for (const { url } of reports) await until(() => asking.can(url, "read").catch(() => false), "the right to read");
  await anns[1].subscribe(reports[1].url);
  await copies[2].flush();
  await Promise.all(reports.map(arrives));
});
