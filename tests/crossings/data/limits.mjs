// The cells that cannot hold. Each limit names its reason, and its `play` checks what the users get instead.
import assert from "node:assert/strict";
import { COLUMNS, denyTwoInsertions } from "./columns.mjs";

const USE_ANOTHER_KIND = /OrderedList or a map/;
const RESTORED_A_COPY = /undo has restored a copy/;

/** The cells that cannot be played, since there is no function to call. */
export const UNPLAYABLE = [
  { cells: /\/c\/.*(XML|set|OrderedList)$/, reason: "the C API has no XML, set or OrderedList" },
  { cells: /\/c\/(copy and paste|a move with strict lists)\/in an OrderedList\//, reason: "the C API cannot insert or move in an OrderedList" },
];

const SEQUENCES = "records|text|XML|position|grid|polygon";
/** By column: the report, and the holders and rows in which `resume` may refuse. */
const MAY_NOT_RESUME = {
  "offline beside a move": ["409 moved_meanwhile", "in a list/(position|grid|polygon)"],
  "offline beside an undone removal": ["409 moved_meanwhile", `.*/(${SEQUENCES})`],
  "offline beside a restore": ["409 compacted", ".*position"],
  "offline beside a restore that undoes the user's own work": ["409 compacted", ".*position"],
  "offline beside a restore of the value that the user edits": ["409 compacted", ".*position"],
  "offline beside a restore that removes the card": ["409 compacted", `(in a list/.*|.*/(${SEQUENCES}))`],
};

export const LIMITS = [
  ...Object.entries(MAY_NOT_RESUME).map(([column, [report, rows]]) => ({
    cells: new RegExp(`^(hub|host)/.*/${column}/${rows}$`),
    reason: `${column}: resume does not guess that a copy is the edited list, text or element; the report stays`,
    async *play(cell) {
      try {
        yield* COLUMNS.find(({ name }) => name === column).play(cell);
      } catch (error) {
        if (!/cannot be reapplied: (it is unclear|\S+ was replaced)/.test(error.message)) throw error;
        await cell.ann.hasReports(report);
        cell.keepsReport = true;
      }
    },
  })),
  {
    cells: /^(hub|host)\/.*\/undo beside another's work\/.*\/missing position$/,
    reason: "undoing the addition of a value removes it whole, and redo brings it back with the other user's edits",
    async *play({ ann, bob }) {
      await ann.add(1);
      yield "sync";
      await bob.add(2);
      yield "sync";
      await ann.undo();
      await ann.sees([]);
      await ann.redo();
      yield "sync";
      await bob.sees([1, 2]);
    },
  },
  {
    cells: /^(hub|host)\/.*\/a late default with work in it\/.*\/(grid|polygon)$/,
    reason: "two users' defaults share only their equal rows, so a row that either has changed stays twice",
    async *play({ ann, bob, row }) {
      yield "disconnect";
      for (const [user, work] of [[ann, 1], [bob, 2]]) {
        await user.addDefault();
        await user.inDefault.add(work);
      }
      yield "reconnect";
      await bob.inDefault.seesValue(...[[1, 2], [2, 1]].map((works) => works.flatMap((work) => row.shows([work]))));
    },
  },
  ...["value", "card"].map((part) => ({
    cells: new RegExp(`^peers/.*/delete the ${part} and undo offline/`),
    reason: "the local peer accepts a removal at once, so its undo restores a copy; both users are warned",
    async *play({ ann, bob, row }) {
      await bob.add(1);
      yield "sync";
      yield "disconnect";
      await ann.remove(part);
      await ann.undo();
      await bob.add(2);
      yield "reconnect";
      await (row.isOneValue ? ann.sees([1], [2]) : ann.sees([1]));
      // An assignment does not write into the removed value.
      if (part === "card" || !row.isOneValue) await bob.hasLost(2, [1]);
      await ann.wasWarned(RESTORED_A_COPY);
    },
  })),
  {
    cells: /^peers\/.*\/a denied offline write/,
    reason: "a demotion that undoes edits gives the object new IDs, which clears the undo history",
    async *play({ ann, bob }) {
      await ann.note("before");
      yield "sync";
      yield "disconnect";
      await ann.add(1);
      await bob.lock();
      yield "reconnect";
      await ann.sees([]);
      await ann.hasReport("403 undone");
      await bob.unlock();
      yield "sync";
      await ann.undo();
      await ann.resume();
      yield "sync";
      await bob.add(2);
      yield "sync";
      await ann.sees([1, 2]);
      await ann.seesNotes("before");
    },
  },
  {
    cells: /^peers\/.*\/two denied insertions at one place\//,
    reason: "a peer resumes the original updates, so the insertions that two demotions have undone count as concurrent",
    async *play(cell) {
      yield* denyTwoInsertions(cell);
      await cell.bob.sees([1, 2, 3], [1, 3, 2]);
    },
  },
  {
    cells: /^peers\/.*\/offline beside a schema change\//,
    reason: "peers cannot change a schema; the call fails and changes nothing",
    async *play({ ann, bob }) {
      yield "disconnect";
      await ann.add(1);
      await assert.rejects(bob.setSchema({ properties: { cards: false } }, [{ op: "delete", pointer: "/cards" }]), { code: "400 unsupported" });
      yield "reconnect";
      await bob.sees([1]);
    },
  },
  {
    cells: /^peers\/.*\/offline beside a restore/,
    reason: "peers cannot back up or restore single objects; the command fails",
    async *play({ setting }) {
      await assert.rejects((setting.attempt ??= setting.backUp()), /needs the data of a hub/);
      yield "sync";
    },
  },
  {
    cells: /^peers\/.*\/first use by two users\/.*\/missing (map|records)$/,
    reason: "of two plain maps or lists that peers create under one key, one wins whole; the other peer lists what it lost",
    async *play({ ann, bob }) {
      yield "disconnect";
      await ann.add(1);
      await bob.add(2);
      yield "reconnect";
      await ann.sees([1], [2]);
      await (JSON.stringify(await ann.content()).includes("work1") ? bob.hasLost(2) : ann.hasLost(1));
    },
  },
  {
    cells: /^peers\/.*\/a stalled creation/,
    reason: "among peers, a removed value may win over a concurrent creation; its peer lists what it lost",
    async *play({ ann, bob, row }) {
      yield "stall";
      await bob.add(2);
      await bob.remove("value");
      await ann.add(1);
      yield "reconnect";
      await bob.sees([1], []);
      if (!JSON.stringify(await ann.content()).includes('"work":')) await (row.isOneValue ? ann.hasLostJson("[1,") : ann.hasLost(1));
    },
  },
  {
    cells: /^peers\/.*\/a late default/,
    reason: "of two peers' defaults, one wins whole, so deleted content may return; the other peer lists what it lost",
    async *play({ ann, bob }) {
      yield "disconnect";
      await ann.addDefault();
      await ann.inDefault.add(1);
      await bob.addDefault();
      await bob.inDefault.add(2);
      await bob.inDefault.remove("hint");
      yield "reconnect";
      const [loser, work] = JSON.stringify(await ann.content()).includes('"hint":') ? [bob, 1] : [ann, 2];
      await loser.inDefault.sees([work]);
      await loser.hasLostJson("Notes");
    },
  },
  {
    cells: /^peers\/.*\/offline beside a move\/in a list\//,
    reason: "a peer's move in a plain list is a copy without the concurrent edits; both users are warned",
    async *play({ ann, bob }) {
      yield "disconnect";
      await ann.add(1);
      await bob.move();
      yield "reconnect";
      await ann.sees([]);
      await ann.hasLost(1);
      await bob.wasWarned(USE_ANOTHER_KIND);
    },
  },
  {
    cells: /^peers\/.*\/offline removal beside a move\/in a list\//,
    reason: "a peer's move in a plain list is a copy that outlives a concurrent removal; the mover is warned",
    async *play({ ann, bob }) {
      await bob.add(1);
      yield "sync";
      yield "disconnect";
      await ann.remove("card");
      await bob.move();
      yield "reconnect";
      await ann.sees([1]);
      await bob.wasWarned(USE_ANOTHER_KIND);
    },
  },
  {
    cells: /^peers\/.*\/offline removal beside a move\/in (a Tree|an OrderedList)\//,
    reason: "the removal of a node wins over its move; the mover's peer lists the lost position",
    async *play(cell) {
      yield* COLUMNS.find(({ name }) => name === "offline removal beside a move").play(cell);
      await cell.bob.hasLostJson('"position":');
    },
  },
  {
    cells: /^peers\/.*\/offline beside a removal\//,
    reason: "a peer accepts its own edits at once, so a concurrent removal of their record takes them; it lists what it lost",
    async *play({ ann, bob }) {
      yield "disconnect";
      await ann.add(1);
      await bob.remove("card");
      yield "reconnect";
      await ann.lacks("card");
      await ann.hasLost(1);
    },
  },
  {
    cells: /^peers\/.*\/offline beside an undone removal\//,
    reason: "a peer's undo of a removal restores a copy without the concurrent edits; both users are warned",
    async *play({ ann, bob }) {
      yield "disconnect";
      await ann.add(1);
      await bob.remove("card");
      await bob.flush();
      await bob.undo();
      yield "reconnect";
      await ann.sees([]);
      await ann.hasLost(1);
      await bob.wasWarned(RESTORED_A_COPY);
    },
  },
];
