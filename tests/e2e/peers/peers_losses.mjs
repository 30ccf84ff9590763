// A peer warns of its edits that another peer's concurrent edit deletes, and lists their content.
import assert from "node:assert/strict";
import test from "node:test";
import { OrderedList, Tree } from "@syncline/client";
import { until } from "../../support/until.mjs";
import { reaches, startPeer } from "../support/peer_support.mjs";
import { syncer } from "../support/support.mjs";

const INITIAL = { cards: [{ id: 1 }, { id: 2, notes: { $type: "text", text: "old" } }], position: [0, 0, 0] };
const WARNING = /were lost/g;
/** Two of these make the founder write a checkpoint. */
const LARGE = "x".repeat(2_200_000);

const lostAt = (peer, url) => peer.json(["execute", "peer://local/commands", "lost", JSON.stringify({ url })]);

async function edit(peer, url, write) {
  const client = syncer(peer, "browser");
  try {
    const object = await client.subscribe(url);
    await write(object.value, object);
    await object.flush();
  } finally {
    await client.close();
  }
}

/** The founder Ann and Bob each edit alone. Their peers restart, and meet without a client. */
async function meet(t, edits) {
  const peers = { ann: await startPeer(t), bob: await startPeer(t) };
  const url = await peers.ann.ok(["create", "peer://self/board", "--data", JSON.stringify(INITIAL)]);
  await peers.bob.ok(["join", await peers.ann.ok(["invite", url, "--ticket", "--role", "writer"])]);
  await reaches(peers.bob, url, "/position", INITIAL.position);
  await Promise.all([peers.ann.stop(), peers.bob.stop()]);
  for (const [name, { data }] of Object.entries(peers)) {
    const peer = await startPeer(t, { data });
    await edit(peer, url, edits[name]);
    await peer.stop();
  }
  for (const [name, { data }] of Object.entries(peers)) peers[name] = await startPeer(t, { data });
  for (const peer of Object.values(peers)) await peer.ok(["execute", "peer://local/commands", "wait", JSON.stringify({ url })]);
  // Loading the object waits for its payloads, as the search for losses does.
  for (const peer of Object.values(peers)) await peer.ok(["get", url, "/position"]);
  return { ...peers, url };
}

async function removeAndWriteMuch(board, object) {
  board.cards.pop();
  for (const key of ["a", "b"]) {
    board[key] = LARGE;
    await object.flush();
  }
}

test("edits in removed records are listed, with one warning that has no content", async (t) => {
  const long = "secret".repeat(100);
  const { ann, bob, url } = await meet(t, {
    ann: ({ cards }) => cards.splice(0),
    bob({ cards }) {
      cards[0].draft = 1;
      delete cards[0].draft;
      cards[0].tags = [long, { n: 1 }];
      cards[1].notes += " new";
    },
  });
  assert.deepEqual(await lostAt(bob, url), [
    { root: "data", path: "/cards/0", value: { tags: [long, { n: 1 }] } },
    { root: "data", path: "/cards/0/notes", value: " new" },
  ]);
  assert.deepEqual(await lostAt(ann, url), []);
  await until(() => bob.stderr.includes(`${url}: edits at "/cards/0" were lost`), "the warning");
  assert.equal((ann.stderr + bob.stderr).match(WARNING).length, 1);
  assert.doesNotMatch(bob.stderr, /secret/);
});

test("of two nodes under one ID, the lost one is listed", async (t) => {
  const insert = (name) => (board) => {
    new Tree(board, "nodes").insert(null, 0, { name }, "inbox");
    new OrderedList(board, "queue").insert(0, { name }, "inbox");
  };
  const { url, ...peers } = await meet(t, { ann: insert("ann"), bob: insert("bob") });
  for (const path of ["/nodes/inbox", "/queue/inbox"]) {
    const winner = await peers.ann.json(["get", url, `${path}/value/name`]);
    for (const [name, peer] of Object.entries(peers)) {
      const lost = (await lostAt(peer, url)).filter((loss) => loss.path === path);
      assert.deepEqual(lost.map(({ value }) => value.value), name === winner ? [] : [{ name }]);
    }
  }
});

test("overwritten values, equal containers and content that its remover saw are no losses", async (t) => {
  const write = (n) => (board) => {
    Object.assign(board, { title: `plan ${n}`, position: [n, n, n], same: { a: [1] }, empty: n === 1 ? [] : {} });
    board.cards.splice(0, n);
  };
  const { ann, bob, url } = await meet(t, { ann: write(1), bob: write(2) });
  assert.deepEqual([await lostAt(ann, url), await lostAt(bob, url)], [[], []]);
  assert.doesNotMatch(ann.stderr + bob.stderr, WARNING);
});

test("a founder finds its loss before it makes a checkpoint", async (t) => {
  const { ann, url } = await meet(t, { ann: ({ cards }) => (cards[1].done = true), bob: removeAndWriteMuch });
  assert.deepEqual(await lostAt(ann, url), [{ root: "data", path: "/cards/1", value: { done: true } }]);
});

test("if the removal arrives in a checkpoint, the lost values have no path", async (t) => {
  const { bob, url } = await meet(t, { ann: removeAndWriteMuch, bob: ({ cards }) => (cards[1].done = true) });
  assert.deepEqual(await lostAt(bob, url), [{ root: "", path: "", value: [{ done: true }] }]);
});
