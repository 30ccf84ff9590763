// What an assigned literal means: a copy or a link, a kind or data.
import assert from "node:assert/strict";
import * as Y from "yjs";
import { OrderedList } from "../dist/index.js";
import { pair } from "./pair.mjs";
import { turn } from "./records.mjs";
import { ALICE, BOARD, scenario } from "./scenario.mjs";

pair(
  "nested literals and arguments of methods are copied",
  { users: {}, lists: [] },
  async ({ mine, theirs, shared }) => {
    const [template, empty] = [{ roles: [] }, []];
    mine.users.guest = template;
    template.roles.push("admin");
    mine.users.root = template;
    mine.lists.push(empty);
    empty.push("later");
    await shared();
    assert.deepEqual(theirs, {
      users: { guest: { roles: [] }, root: { roles: ["admin"] } },
      lists: [[]],
    });
  },
);

pair(
  "an OrderedList on a default stays shared after its turn",
  {},
  async ({ mine, theirs, shared }) => {
    const cards = new OrderedList((mine.cards ??= {}));
    cards.insert(0, "first");
    await turn();
    cards.insert(1, "second");
    await shared();
    assert.deepEqual([...new OrderedList(theirs.cards)], ["first", "second"]);
  },
);

const XML = { $type: "xml-fragment", children: [{ $type: "xml-element", name: "p" }] };
pair(
  "a string replaces the XML that it is assigned to",
  { body: XML, list: [XML] },
  ({ alice, mine }) => {
    mine.body = "<p></p>";
    assert.ok(alice.data.get("body") instanceof Y.XmlFragment);
    mine.body = mine.list[0] = "plain";
    assert.deepEqual([alice.data.get("body"), alice.data.get("list").get(0)], ["plain", "plain"]);
  },
);

pair(
  "a value with a shared type converts the plain value that it replaces",
  { card: { $type: "value", value: { note: "a" } } },
  ({ alice, mine }) => {
    mine.card = { note: new Y.Text("b") };
    assert.ok(alice.data.get("card").get("note") instanceof Y.Text);
  },
);

scenario("without typed forms, $type is data", async (_, syncer) => {
  const hint = { $type: "text", text: "Adults" };
  const alice = syncer(ALICE, { typedForms: false });
  const [created, opened] = [
    await alice.create(BOARD, { hint }),
    await alice.open(`${BOARD}2`, { initial: { hint } }),
  ];
  created.value.list = [hint];
  created.value.list.push(hint);
  assert.deepEqual([created.toJSON(), opened.toJSON()], [{ hint, list: [hint, hint] }, { hint }]);
});

pair(
  "a map with many deleted keys is assigned by its live ones",
  { jobs: {} },
  async ({ mine, theirs, shared }) => {
    for (let n = 0; n < 200; ++n) {
      mine.jobs[n] = { n };
      delete mine.jobs[n - 2];
    }
    theirs.jobs.remote = { n: 0 };
    await shared();
    mine.jobs = { 199: { n: 199 } };
    await shared();
    assert.deepEqual(theirs.jobs, { 199: { n: 199 } });
  },
);
