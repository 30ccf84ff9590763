// Tombstones, `compact --erase-history` and `erase-identity`, judged by the bytes of a new backup.
import assert from "node:assert/strict";
import { until } from "../../../support/until.mjs";
import { holds, within } from "../../support/support.mjs";
import { interrupt, withClusterFaults } from "./maintain.mjs";
import { FOLD_BYTES, identity, jsonLines, noise, tokenOf, urlOf } from "./site.mjs";

const ALL = { effect: "allow", actions: ["read", "subscribe", "write", "invite", "transfer", "delete", "administer"], who: "*" };
const access = { version: 2, rules: [ALL] };
const naming = (name) => ({ version: 2, rules: [ALL, { effect: "deny", actions: "write", who: identity(name) }] });
/** The command prints the objects in the order of their answers. */
const erase = async (site, name, ...more) =>
  jsonLines(await site.ok("erase-identity", identity(name), "--json", ...more)).sort((a, b) => a.url.localeCompare(b.url));

/** Each makes the object `room` store the identity `name` in one way. `user` sends its requests. */
const PLACES = {
  logged: ({ user, room }) => user("PUT", `${room}/data/note`, 1),
  deleter: ({ user, room }) => user("DELETE", `${room}/data/title`),
  archived: ({ user, room }) => user("PUT", `${room}/data/note`, noise(FOLD_BYTES)),
  async overwritten({ site, user, room }) {
    await user("PUT", `${room}/data/note`, noise(FOLD_BYTES));
    await site.ann("PUT", `${room}/data/note`, noise(FOLD_BYTES));
    await site.ann("POST", `${room}/compact`);
  },
  compacted: ({ site, user, room }) => user("PUT", `${room}/data/note`, 1).then(() => site.ann("POST", `${room}/compact`)),
  baseline: ({ site, user, room }) => user("PUT", `${room}/data/note`, 1).then(() => site.ann("POST", `${room}/compact`, { erase_history: true })),
  compactor: ({ user, room }) => user("POST", `${room}/compact`),
  async restored({ site, user, room }) {
    await user("PUT", `${room}/data/note`, 1);
    const backup = await site.backUp("--only", room);
    await site.ann("DELETE", room);
    await site.replace(backup, room);
  },
  async credited({ site, name, room }) {
    const author = site.connect(name);
    (await author.subscribe(room)).value.cards = [{ id: "a" }, { id: "b" }, { id: "c" }];
    await author.flush();
    await author.close();
    const board = await site.connect("ann", { strictLists: false }).subscribe(room);
    board.value.cards.push(board.value.cards.shift());
    await board.flush();
  },
  named: ({ user, room }) => user("PUT", `${room}/data/note`, 2).then(() => user("PUT", `${room}/history/2`, { name: "draft" })),
  uploader: ({ user, room }) => user("POST", `${room}/files`, Buffer.from("a file")),
  member: ({ site, name, room }) => site.setRole(room, name, "editor"),
  inviter: ({ user, room }) => user("POST", `${room}/invite`, { identity: identity("bob") }),
  heir: ({ site, name, room }) => site.ann("POST", `${room}/transfer`, { to: identity(name) }),
  decliner: ({ site, name, user, room }) => site.ann("POST", `${room}/invite`, { identity: identity(name) }).then(() => user("POST", `${room}/decline`)),
  async predecessor({ site, name, user, room }) {
    await site.ann("PUT", `${room}/access`, "private");
    await site.addSubdocument(room, "page");
    await site.ann("POST", `${room}/transfer`, { to: identity(name), at_once: true });
    await until(() => user("PUT", "page/data/text", "second").catch(() => false), "the new owner's rights");
    await user("POST", `${room}/transfer`, { to: identity("ann"), at_once: true });
  },
};

export const ERASURE_TESTS = {
  async "erase-identity reaches each place that stores a name"(site) {
    const names = Object.keys(PLACES);
    const states = () => Promise.all(names.map((name) => site.stateOf(`board-${name}`)));
    for (const name of names) {
      await site.create(`board-${name}`, { title: "Plan" }, { access });
      await PLACES[name]({ site, name, user: site.user(name), room: `board-${name}` });
    }
    const before = await states();
    for (const name of names) assert.deepEqual((await erase(site, name, "--dry-run"))[0], { url: urlOf(`board-${name}`), changed: true, remains: [] });
    assert.deepEqual(await site.stores(names.map(identity)), names.map(identity));
    for (const name of names) assert.deepEqual((await erase(site, name)).flatMap(({ remains }) => remains), [], name);
    assert.deepEqual(await site.stores(names.map(identity)), []);

    const masked = (all, pattern) => JSON.parse(JSON.stringify(all.map(({ content, files, versions }) => ({ content, files, versions }))).replace(pattern, "erased"));
    assert.deepEqual(masked(await states(), /erased\.invalid\/\w+/g), masked(before, new RegExp(`example.org/(${names.join("|")})`, "g")));
    for (const name of names) await site.ann("PUT", `board-${name}/data/next`, 1);
    const written = await states();
    await site.restart();
    assert.deepEqual(await states(), written);
    assert.deepEqual(await site.stores(names.map(identity)), []);
    assert.deepEqual(await erase(site, "archived"), []);
  },

  async "erase-identity lists what remains, and lifts kicks only on request"(site) {
    await site.user("eve")("POST", "", { url: "plain1" });
    await site.create("plain2", {}, { access: naming("eve") });
    await site.create("plain3");
    await site.ann("POST", "plain3/kick", { identity: identity("eve") });
    await site.create("plain4", {}, { access: naming("evelyn") });
    const remains = async (...more) => (await erase(site, "eve", ...more)).map((line) => `${line.url.at(-1)} ${line.remains}`).sort();
    assert.deepEqual(await remains(), ["1 owner", "2 rules", "3 kick"]);
    await assert.rejects(site.user("eve")("GET", "plain3"), { reason: "kicked" });
    assert.deepEqual(await remains("--lift-kicks"), ["1 owner", "2 rules", "3 "]);
    await site.user("eve")("GET", "plain3");
    assert.match(await site.ok("erase-identity", identity("eve")), /plain2: unchanged; remains in: rules[^]*0 changed, 2 still naming/);
  },

  async "a repeated erase-identity reaches tombstones and undelivered events"(site) {
    site.receiver.status = 500;
    for (const room of ["hooked", "plain"]) await site.create(room, { title: "Plan" }, { access: "private" });
    await site.addSubdocument("plain", "page");
    for (const room of ["hooked", "page", "plain"]) await site.ann("DELETE", room);
    assert.deepEqual((await site.operator("GET", `?all=true&after=${urlOf("page")}`)).objects, [{ url: urlOf("plain"), deleted: true }]);
    await interrupt(site.hub, tokenOf("operator"), ["erase-identity", identity("ann")], ({ url }) => url === urlOf("plain"));
    assert.equal((await site.stores([identity("ann")])).length, 1);
    await erase(site, "ann");
    assert.deepEqual(await site.stores([identity("ann")]), []);
    site.receiver.status = 204;
    assert.match((await site.receiver.next("object.deleted", urlOf("hooked"))).data.authors.join(), /^hyperty:\/\/erased\.invalid\/\w+$/);
  },

  async "erase-identity repeats an object's request once after a cluster fault"(site) {
    await site.create("plain");
    await site.bob("PUT", "plain/data/note", 1);
    const eraseWith = (faults) => withClusterFaults(site.hub, tokenOf("operator"), ["erase-identity", identity("bob")], ({ op }) => op === "erase_identity" && faults-- > 0);
    const { status, stderr } = await eraseWith(2);
    assert.deepEqual([status, /the object has moved/.test(stderr)], [1, true]);
    assert.equal((await site.stores([identity("bob")])).length, 1);
    assert.deepEqual(await eraseWith(1), { status: 0, stderr: "" });
    assert.deepEqual(await site.stores([identity("bob")]), []);
  },

  async "erase-identity ends a member's copy, and the others write on"(site) {
    await site.create("plain", { cards: [] }, { access: "members" });
    const copies = {};
    for (const name of ["bob", "eve"]) {
      await site.setRole("plain", name, "editor");
      copies[name] = await site.connect(name).subscribe("plain");
      copies[name].value.cards.push(name);
      await copies[name].flush();
    }
    await within(Promise.all([copies.eve.once("ended"), erase(site, "eve")]), "end of the copy");
    copies.bob.value.cards.push("next");
    await copies.bob.flush();
    assert.deepEqual(await site.ann("GET", "plain/data/cards"), ["bob", "eve", "next"]);
    assert.deepEqual(await site.stores([identity("eve")]), []);
  },

  async "erase-history removes deleted keys, values and all versions"(site) {
    const secrets = ["zelda", "555-0199", "yvonne", "555-0142", "the audit"];
    const copy = await site.connect("ann").open("plain", { initial: { title: "Plan" } });
    await site.create("board", { title: "Plan" });
    await site.ann("POST", "board/files", Buffer.from("a file"));
    for (const room of ["board", "plain"]) {
      for (const [key, value] of Object.entries({ zelda: "555-0199", filler: noise(FOLD_BYTES), yvonne: "555-0142" })) await site.ann("PUT", `${room}/data/${key}`, value);
      await site.ann("PUT", `${room}/data`, { title: "Final" });
    }
    await site.ann("PUT", "board/history/2", { name: "the audit" });
    const before = await site.stateOf("board");
    await site.fails(["compact", "board", "--erase-history"], 1, /bob/, "bob");
    assert.deepEqual(await site.stores(secrets), secrets);
    for (const room of ["board", "plain"]) assert.match(await site.ok("compact", room, "--erase-history"), /erased its history/);
    assert.deepEqual(await site.stores(secrets), []);
    // A snapshot may be compressed.
    for (const room of ["board", "plain"]) assert.doesNotMatch(String(await site.ann("GET", `${room}/update`)), /zelda|yvonne/);
    const after = await site.stateOf("board");
    assert.deepEqual(after, { ...before, versions: [{ ...after.versions[0], version: 6, content: before.content }] });
    for (const at of [2, 5, "the audit"]) await assert.rejects(site.ann("GET", `board/data?at=${at}`), ({ code }) => [404, 410].includes(code));

    await site.ann("PUT", "plain/data/next", 1);
    await holds(copy, ({ next }) => next, "the next edit");
    await site.ann("PUT", "board/data/filler", noise(FOLD_BYTES));
    await site.restart();
    await site.ann("POST", "board/revert", { at: 6 });
    assert.deepEqual((await site.versionsOf("board")).map(({ version, content }) => [version, content === before.content]), [[6, true], [7, false], [8, true]]);
    assert.deepEqual(await site.stores(secrets), []);
  },

  async "a tombstone has no names"(site) {
    const places = ["logged", "archived", "named", "uploader", "member", "inviter", "heir", "decliner"];
    const texts = [...[...places, "ann", "kim", "ruled"].map(identity), "salary"];
    await site.create("board", {}, { access: naming("ruled"), schema: { properties: { salary: {} } } });
    for (const name of places) await PLACES[name]({ site, name, user: site.user(name), room: "board" });
    await site.ann("POST", "board/kick", { identity: identity("kim") });
    await site.restart();
    assert.deepEqual(await site.stores(texts), texts);
    await site.ann("DELETE", "board");
    await until(async () => (await site.stores(texts)).length === 0, "the erasure");
    await assert.rejects(site.ann("GET", "board"), { code: 410 });
    await site.bob("POST", "", { url: "board" });
  },

  async "subdocuments keep a deleted parent's rights, also if it no longer referred to them"(site) {
    const kinds = ["referred", "dropped", "restored"];
    for (const kind of kinds) {
      await site.create(`board-${kind}`, {}, { access: "members" });
      await site.setRole(`board-${kind}`, "bob", "editor");
    }
    const backup = await site.backUp();
    for (const kind of kinds) await site.addSubdocument(`board-${kind}`, `page-${kind}`);
    await site.ann("DELETE", "board-dropped/data/page-dropped?root=pages");
    await site.replace(backup, "board-restored");
    await site.restart();
    for (const kind of kinds) await site.ann("DELETE", `board-${kind}`);
    await site.restart();
    for (const kind of kinds) {
      await site.bob("PUT", `page-${kind}/data/text`, "second");
      await assert.rejects(site.user("eve")("GET", `page-${kind}/data`), { code: 403 });
    }
  },

  async "erasure names a bad argument"(site) {
    const eve = identity("eve");
    await site.create("board", {}, { access: { version: 2, rules: [ALL, { effect: "deny", actions: "delete", who: identity("bob") }] } });
    await site.fails(["compact", "board", "--erase-history"], 1, /delete/, "bob");
    await site.fails(["compact", "board", "--erase-history", "--auto", "on"], 2, /--auto/);
    await site.fails(["erase-identity"], 2, /ID/);
    await site.fails(["erase-identity", "no identity"], 2, /identity/);
    await site.fails(["erase-identity", eve], 1, /\*\*=admin/, "ann");
    for (const body of [{}, { identity: 1 }, { identity: "" }, { identity: eve, dry_run: "true" }, { identity: eve, dryRun: true }])
      await assert.rejects(site.operator("POST", "board/erase-identity", body), { code: 400 });
    for (const body of [{ erase_history: 1 }, { erase_history: true, auto: true }]) await assert.rejects(site.ann("POST", "board/compact", body), { code: 400 });
    await assert.rejects(site.operator("POST", "missing/erase-identity", { identity: eve }), { code: 404 });
    await assert.rejects(site.operator("GET", "?all=yes"), { code: 400 });
  },
};
