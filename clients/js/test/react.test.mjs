// The React hooks, under StrictMode. tests/e2e/js/js_todo.mjs runs them in a browser.
import assert from "node:assert/strict";
import { createElement as h, memo, StrictMode } from "react";
import { act, create } from "react-test-renderer";
import { replace } from "../dist/index.js";
import {
  useConnectionState,
  useItems,
  useObject,
  usePending,
  usePresence,
  useUndo,
  useValue,
} from "../dist/react.js";
import { turn } from "./records.mjs";
import { ALICE, BOARD, BOB, scenario } from "./scenario.mjs";

/** Mounts `element`. Effects run twice, as in a development build. */
async function mount(element) {
  let root;
  await act(
    async () =>
      (root = create(h(StrictMode, null, element), {
        unstable_isConcurrent: true,
        unstable_strictMode: true,
      })),
  );
  return {
    async shows(expected) {
      while ([root.toJSON()].flat().join("|") !== expected) await act(turn);
    },
    unmount: () => act(async () => root.unmount()),
  };
}

scenario("an object stays open until its last component unmounts", async (hub, syncer) => {
  const alices = syncer(ALICE);
  let opened;
  function Title() {
    const { object } = useObject(alices, BOARD, { initial: { title: "Plan" }, access: "open" });
    opened = object;
    return useValue(object?.value)?.title ?? "loading";
  }
  const [first, second] = [await mount(h(Title)), await mount(h(Title))];
  await first.shows("Plan");
  await first.unmount();
  (await syncer(BOB).subscribe(BOARD)).value.title = "Plan B";
  await second.shows("Plan B");
  assert.deepEqual([hub.count("create"), hub.count("unsubscribe")], [1, 0]);
  const ended = opened.once("ended");
  await second.unmount();
  assert.equal((await ended).reason, "unsubscribed");
});

scenario(
  "an unmount while offline keeps the copy until its edits are sent",
  async (hub, syncer) => {
    const alices = syncer(ALICE);
    let opened;
    function Page() {
      opened = useObject(alices, BOARD, {}).object;
      return opened ? "open" : "loading";
    }
    const page = await mount(h(Page));
    await page.shows("open");
    hub.silent = true;
    opened.value.offline = true;
    await page.unmount();
    await turn();
    assert.equal(opened.ended, null);
    hub.silent = false;
    hub.dropAll();
    await opened.once("ended");
    assert.equal(opened.pending, 0);
  },
);

scenario("useObject reports an object that does not exist", async (_, syncer) => {
  const alices = syncer(ALICE);
  const page = await mount(h(() => String(useObject(alices, BOARD).error?.code)));
  await page.shows("404");
});

scenario("only the components whose part changed render again", async (_, syncer) => {
  const { value } = await syncer(ALICE).create(BOARD, {
    title: "Plan",
    list: [{ n: 1 }, { n: 2 }],
  });
  const rendered = new Set();
  const Row = memo(({ item }) => (rendered.add(`row ${item.n}`), String(useValue(item).n)));
  const List = () => (
    rendered.add("list"),
    useItems(value.list).map((item, key) => h(Row, { item, key }))
  );
  const Large = () => (
    rendered.add("large"),
    `large ${useValue(value, ({ list }) => list.map(({ n }) => n).filter((n) => n > 5))}`
  );
  const page = await mount([h(List, { key: 1 }), h(Large, { key: 2 })]);
  for (const [write, shown, expected] of [
    [() => (value.title = "Plan B"), "1|2|large ", []],
    [() => (value.list[1].n = 3), "1|3|large ", ["row 3"]],
    [() => value.list.push({ n: 9 }), "1|3|9|large 9", ["list", "row 9", "large"]],
  ]) {
    rendered.clear();
    await act(async () => write());
    await page.shows(shown);
    assert.deepEqual([...rendered], expected);
  }
});

scenario("a hook shows the value that has taken its view's place", async (_, syncer) => {
  const { value } = await syncer(ALICE).create(
    BOARD,
    {
      plan: {
        steps: [
          { id: 1, n: 1 },
          { id: 2, n: 2 },
        ],
      },
    },
    { access: "open" },
  );
  const theirs = (await syncer(BOB).subscribe(BOARD)).value;
  const { steps } = value.plan;
  const last = steps[1];
  const page = await mount([
    h(() => String(useItems(steps).map(({ id }) => id)), { key: 1 }),
    h(() => String(useValue(last).n), { key: 2 }),
  ]);
  for (const [write, shown] of [
    [() => (value.plan.steps = [{ id: 2, n: 3 }]), "2|3"],
    [() => value.plan.steps.push({ id: 4 }), "2,4|3"],
    [() => (value.plan.steps[0].n = 5), "2,4|5"],
    [() => replace(theirs, "plan", { steps: [{ id: 6 }, { id: 2, n: 7 }] }), "6,2|7"],
    [() => delete value.plan, "1,2|2"],
    [() => (value.plan = { steps: [{ id: 2, n: 8 }] }), "2|8"],
  ]) {
    await act(async () => void write());
    await page.shows(shown);
  }
});

scenario(
  "presence, connection state, pending edits and undo follow their object through a rebuild",
  async (hub, syncer) => {
    const [alices, schema] = [syncer(ALICE), { properties: { n: { type: "number" } } }];
    const alice = await alices.create(BOARD, { n: 1 }, { access: "open", schema });
    const bob = await syncer(BOB).subscribe(BOARD);
    let history;
    function Page({ object, name }) {
      const others = usePresence(object, { name }).map(({ state }) => state.name);
      const undo = useUndo(object);
      if (object === alice) history = undo;
      return `${useConnectionState(alices)} ${others} n=${useValue(object.value).n} ${usePending(object)} ${undo.canUndo}`;
    }
    const [mine, theirs] = [
      await mount(h(Page, { object: alice, name: "Alice" })),
      await mount(h(Page, { object: bob, name: "Bob" })),
    ];
    await mine.shows("connected Bob n=1 0 false");
    alice.value.n = "rejected";
    await alice.once("rebuilt");
    alice.value.n = 2;
    await mine.shows("connected Bob n=2 0 true");
    history.undo();
    await theirs.shows("connected Alice n=1 0 false");
    history.redo();
    await theirs.unmount();
    await mine.shows("connected  n=2 0 true");
    hub.refuseHello = [401, "unauthenticated"];
    hub.dropAll();
    alice.value.n = 3;
    await mine.shows("refused  n=3 1 true");
  },
);
