// The columns: what Ann and Bob do with a row's value. Bob owns the object, and Ann goes offline.
//
// All cells of a column share the two programs. So `play` yields each event that affects them all,
// and continues when every cell has come that far. After "sync" and "reconnect", both copies are equal.
import assert from "node:assert/strict";
import { until } from "../../support/until.mjs";

const COMPACTED = "409 compacted";
const DENIED = "403 denied";
const OMITTED = "409 created_meanwhile";
const OVERTAKEN = "409 moved_meanwhile";

/** Ann's works 2 and 3 are rejected one after the other, behind Bob's work 1. She then resumes both. */
export async function* denyTwoInsertions({ ann, bob }) {
  await bob.add(1);
  yield "sync";
  for (const work of [2, 3]) {
    yield "disconnect";
    await ann.add(work);
    await bob.lock();
    yield "reconnect";
    await ann.sees([1]);
    await bob.unlock();
    yield "sync";
  }
  await ann.resume();
  yield "sync";
}

const isSequence = (row) => ["text", "XML", "string"].includes(row.name);

/** `needs(holder)` and `takes(row)` tell whether the column can be played there. Both syncers get its `options`. */
export const COLUMNS = [
  {
    name: "first use by two users",
    async *play({ ann, bob, row }) {
      await ann.note("Ann");
      await bob.note("Bob");
      yield "sync";
      yield "disconnect";
      await ann.add(1);
      await bob.add(2);
      yield "reconnect";
      await ann.sees([1, 2], [2, 1]);
      await ann.undo(2);
      yield "sync";
      await bob.seesNotes("Bob");
      // If Ann's value has won, her undo restores the one that she had seen.
      await (row.isOneValue ? bob.sees([2], []) : bob.sees([2]));
      await bob.undo(2);
      yield "sync";
      await ann.seesNotes();
      await ann.sees([]);
    },
  },
  {
    name: "a stalled creation beside a removed one",
    takes: (row) => row.initial === undefined,
    async *play({ ann, bob }) {
      yield "stall";
      await bob.add(2);
      await bob.remove("value");
      await bob.flush();
      await ann.add(1);
      yield "reconnect";
      await bob.sees([1]);
    },
  },
  {
    name: "a late default beside a deleted value",
    takes: (row) => row.initial !== undefined,
    async *play({ ann, bob }) {
      yield "disconnect";
      await ann.addDefault();
      await bob.addDefault();
      await bob.inDefault.remove("value");
      yield "reconnect";
      await bob.inDefault.lacks("value");
      await ann.hasReport(OMITTED);
      await ann.resume();
      yield "sync";
      await bob.inDefault.sees([]);
    },
  },
  {
    name: "a late default with work in it",
    async *play({ ann, bob }) {
      yield "disconnect";
      await ann.addDefault();
      await ann.inDefault.add(1);
      await bob.addDefault();
      await bob.inDefault.add(2);
      await bob.inDefault.remove("hint");
      yield "reconnect";
      await bob.inDefault.lacks("hint");
      await ann.hasReport(OMITTED);
      await ann.resume();
      yield "sync";
      await bob.inDefault.sees([1, 2], [2, 1]);
    },
  },
  {
    name: "undo beside another's work",
    async *play({ ann, bob }) {
      await ann.add(1);
      yield "sync";
      await bob.add(2);
      yield "sync";
      await ann.undo();
      yield "sync";
      await bob.sees([2]);
      await ann.redo();
      yield "sync";
      await bob.sees([1, 2]);
      await bob.undo();
      yield "sync";
      await ann.sees([1]);
    },
  },
  ...["value", "card"].flatMap((part) => [
    {
      name: `delete the ${part} and undo`,
      async *play({ ann, bob }) {
        await ann.add(1);
        yield "sync";
        await bob.add(2);
        yield "sync";
        await ann.remove(part);
        yield "sync";
        await bob.lacks(part);
        await ann.undo();
        yield "sync";
        await bob.sees([1, 2]);
        await bob.add(3);
        yield "sync";
        await ann.sees([1, 2, 3]);
      },
    },
    {
      name: `delete the ${part} and undo offline`,
      async *play({ ann, bob }) {
        await bob.add(1);
        yield "sync";
        yield "disconnect";
        await ann.remove(part);
        await ann.lacks(part);
        await ann.undo();
        await ann.sees([1]);
        await bob.add(2);
        yield "reconnect";
        await ann.sees([1, 2]);
        await ann.add(3);
        yield "sync";
        await bob.sees([1, 2, 3]);
      },
    },
  ]),
  {
    name: "copy and paste",
    async *play({ ann, bob }) {
      await bob.add(1);
      yield "sync";
      yield "disconnect";
      await ann.paste();
      await ann.inCopy.add(2);
      await bob.add(3);
      yield "reconnect";
      await bob.inCopy.add(4);
      yield "sync";
      await ann.sees([1, 3]);
      await ann.inCopy.sees([1, 2, 4]);
    },
  },
  {
    name: "a denied write and the next write",
    async *play({ ann, bob, setting }) {
      await ann.note("before");
      yield "sync";
      await bob.lock();
      yield "sync";
      const before = await ann.content();
      await assert.rejects(ann.add(1), { code: DENIED });
      assert.deepEqual(await ann.content(), before);
      if (setting.locksOnlyCards) await ann.note("after");
      await bob.unlock();
      yield "sync";
      if (!setting.locksOnlyCards) await ann.note("after");
      await ann.add(2);
      yield "sync";
      await bob.sees([2]);
      await bob.seesNotes("before", "after");
      await ann.undo(3);
      yield "sync";
      await bob.sees([]);
      await bob.seesNotes();
    },
  },
  {
    name: "a denied offline write and the next write",
    async *play({ ann, bob, setting }) {
      await ann.note("before");
      yield "sync";
      yield "disconnect";
      await ann.add(1);
      if (setting.locksOnlyCards) await ann.note("after");
      await bob.lock();
      yield "reconnect";
      await ann.sees([]);
      await ann.hasReport(DENIED);
      await bob.unlock();
      yield "sync";
      if (!setting.locksOnlyCards) await ann.note("after");
      yield "sync";
      await bob.seesNotes("before", "after");
      await ann.undo(2);
      await ann.resume();
      yield "sync";
      await bob.add(2);
      yield "sync";
      await ann.sees([1, 2]);
      await ann.seesNotes();
    },
  },
  {
    name: "two denied insertions at one place",
    takes: isSequence,
    async *play(cell) {
      yield* denyTwoInsertions(cell);
      await cell.bob.sees([1, 2, 3]);
    },
  },
  {
    name: "denied insertions on their way",
    takes: isSequence,
    async *play({ ann, bob }) {
      await bob.add(1);
      yield "sync";
      yield "stall";
      await bob.lock();
      for (const work of [2, 3, 4]) await ann.add(work);
      yield "reconnect";
      await ann.sees([1]);
      await bob.unlock();
      yield "sync";
      await ann.resume();
      yield "sync";
      await bob.sees([1, 2, 3, 4]);
    },
  },
  {
    name: "offline beside a move",
    needs: (holder) => "move" in holder,
    async *play({ ann, bob, holder }) {
      yield "disconnect";
      await ann.add(1);
      await bob.move();
      const moved = await bob.place();
      yield "reconnect";
      if (holder.movesByCopy) {
        await ann.hasReport(OVERTAKEN);
        await ann.resume();
      }
      yield "sync";
      await bob.add(2);
      yield "sync";
      await ann.sees([1, 2]);
      assert.equal(await ann.place(), moved);
    },
  },
  {
    name: "a transaction that throws",
    async *play({ ann, bob }) {
      await ann.addAndThrow(9);
      await ann.sees([]);
      await bob.add(1);
      yield "sync";
      await ann.note("before");
      yield "disconnect";
      const before = await ann.content();
      await ann.addAndThrow(9);
      assert.deepEqual(await ann.content(), before);
      // Bob writes into the card that her transaction had removed.
      await bob.add(2);
      yield "reconnect";
      await ann.undo();
      await ann.add(3);
      yield "sync";
      await bob.sees([1, 2, 3]);
      await bob.seesNotes();
    },
  },
  {
    name: "a move with strict lists",
    needs: (holder) => "move" in holder,
    options: { strict_lists: true },
    async *play({ ann, bob, holder }) {
      await bob.add(1);
      yield "sync";
      yield "disconnect";
      const before = await ann.content();
      if (holder.movesByCopy) {
        await assert.rejects(ann.moveInTransaction(), { code: "400 strict_lists" });
        assert.deepEqual(await ann.content(), before);
      } else {
        await ann.move();
      }
      await bob.add(2);
      yield "reconnect";
      await ann.add(3);
      await ann.paste();
      yield "sync";
      await bob.sees([1, 2, 3]);
      await bob.inCopy.sees([1, 2, 3]);
    },
  },
  {
    name: "offline beside an undone move to the trash",
    needs: (holder) => "trash" in holder,
    options: { strict_lists: true },
    async *play({ ann, bob }) {
      const place = await bob.place();
      yield "disconnect";
      await ann.add(1);
      await bob.trash();
      await bob.flush();
      await bob.undo();
      yield "reconnect";
      await bob.sees([1]);
      // This time her edit arrives while the card is in the trash.
      yield "disconnect";
      await ann.add(2);
      await bob.trash();
      yield "reconnect";
      assert.match(await ann.place(), /^trash\//);
      await bob.undo();
      yield "sync";
      await bob.sees([1, 2]);
      assert.equal(await ann.place(), place);
    },
  },
  {
    name: "offline beside a removal",
    async *play({ ann, bob }) {
      yield "disconnect";
      await ann.add(1);
      await bob.remove("card");
      yield "reconnect";
      await ann.lacks("card");
      await ann.hasReport(OVERTAKEN);
      await ann.resume();
      yield "sync";
      await bob.sees([1]);
    },
  },
  {
    name: "offline beside an undone removal",
    async *play({ ann, bob }) {
      yield "disconnect";
      await ann.add(1);
      await bob.remove("card");
      await bob.flush();
      await bob.undo();
      yield "reconnect";
      await ann.hasReport(OVERTAKEN);
      await ann.resume();
      yield "sync";
      await bob.sees([1]);
    },
  },
  {
    name: "offline removal beside a move",
    needs: (holder) => "move" in holder,
    async *play({ ann, bob, holder }) {
      await bob.add(1);
      yield "sync";
      yield "disconnect";
      await ann.remove("card");
      await bob.move();
      yield "reconnect";
      if (holder.movesByCopy) {
        await ann.sees([1]);
        await ann.hasReport(OVERTAKEN);
        await ann.resume();
      }
      yield "sync";
      await bob.lacks("card");
    },
  },
  {
    name: "offline beside a schema change",
    async *play({ ann, bob }) {
      // The new shape has a copy of the cards, and allows no change of the old ones.
      const { cards } = await bob.content();
      yield "disconnect";
      await ann.note("before");
      await ann.add(1);
      await ann.note("after");
      await bob.setSchema({ required: ["tasks"], properties: { cards: { const: cards } } }, [{ op: "copy", from: "/cards", pointer: "/tasks" }]);
      yield "reconnect";
      assert.deepEqual(await ann.content(), { cards, tasks: cards, log: ["before", "after"] });
      await ann.hasReport("422 schema");
      await bob.setSchema(null);
      yield "sync";
      await ann.resume();
      yield "sync";
      // This time her edit fits the new shape.
      yield "disconnect";
      await ann.add(2);
      await bob.setSchema({ properties: { tasks: false } }, [{ op: "delete", pointer: "/tasks" }]);
      yield "reconnect";
      await bob.sees([1, 2]);
    },
  },
  {
    name: "offline beside a restore",
    async *play({ ann, bob, row }) {
      await bob.add(1);
      yield "sync";
      yield "back up";
      await bob.add(2);
      await ann.note("sent");
      yield "sync";
      yield "disconnect";
      await ann.add(3);
      await ann.note("unsent");
      yield "restore";
      yield "reconnect";
      await bob.seesNotes("unsent");
      if (row.isOneValue) {
        await bob.sees([1]);
        await ann.hasReport(COMPACTED);
        await ann.resume();
      }
      yield "sync";
      await bob.sees([1, 3]);
    },
  },
  {
    name: "offline beside a restore that undoes the user's own work",
    async *play({ ann, bob, row }) {
      await ann.add(1);
      yield "sync";
      yield "back up";
      await ann.add(2);
      yield "sync";
      yield "disconnect";
      await ann.add(3);
      await ann.add(4);
      yield "restore";
      yield "reconnect";
      if (row.isOneValue) {
        await bob.sees([1]);
        await ann.resume();
      }
      yield "sync";
      await bob.sees([1, 3, 4]);
    },
  },
  {
    name: "offline beside a restore of the member that the user removes",
    takes: (row) => row.initial === undefined,
    async *play({ ann, bob }) {
      await bob.add(1);
      yield "sync";
      yield "back up";
      await bob.remove("value");
      await bob.add(2);
      yield "sync";
      yield "disconnect";
      await ann.remove("value");
      yield "restore";
      yield "reconnect";
      await bob.sees([1]);
      await ann.hasReport(COMPACTED);
      await ann.resume();
      yield "sync";
      await bob.lacks("value");
    },
  },
  {
    name: "offline beside a restore of the value that the user edits",
    takes: (row) => row.initial === undefined,
    async *play({ ann, bob }) {
      await bob.add(1);
      yield "sync";
      yield "back up";
      await bob.remove("value");
      await bob.add(2);
      yield "sync";
      yield "disconnect";
      await ann.add(3);
      yield "restore";
      yield "reconnect";
      await bob.sees([1]);
      await ann.hasReport(COMPACTED);
      await ann.resume();
      yield "sync";
      await bob.sees([1, 3]);
    },
  },
  {
    name: "offline beside a restore inside the value that the user removes",
    async *play({ ann, bob }) {
      await bob.add(1);
      yield "sync";
      yield "back up";
      await bob.add(2);
      yield "sync";
      yield "disconnect";
      await ann.remove("value");
      yield "restore";
      yield "reconnect";
      await bob.lacks("value");
    },
  },
  {
    name: "offline beside a restore, with an undone removal of a newer value",
    takes: (row) => row.initial === undefined,
    async *play({ ann, bob }) {
      yield "back up";
      await bob.add(1);
      yield "sync";
      yield "disconnect";
      await ann.remove("value");
      await ann.undo();
      yield "restore";
      yield "reconnect";
      await bob.lacks("value");
    },
  },
  {
    name: "offline beside a restore that undoes an unacknowledged edit",
    async *play({ ann, bob }) {
      const before = await bob.content();
      yield "back up";
      await bob.paste();
      yield "sync";
      yield "stall";
      await ann.inCopy.add(1);
      await until(() => bob.inCopy.sees([1]).then(() => true, () => false), "Ann's edit at the hub");
      yield "disconnect";
      yield "restore";
      yield "reconnect";
      assert.deepEqual(await ann.content(), before);
    },
  },
  {
    name: "offline beside a restore that removes the card",
    async *play({ ann, bob }) {
      const before = await bob.content();
      yield "back up";
      await bob.paste();
      yield "sync";
      yield "disconnect";
      await ann.inCopy.add(1);
      yield "restore";
      yield "reconnect";
      assert.deepEqual(await ann.content(), before);
      await ann.hasReport(COMPACTED);
      await bob.paste();
      yield "sync";
      await ann.resume();
      yield "sync";
      await bob.inCopy.sees([1]);
    },
  },
  {
    name: "save and a kill",
    async *play({ ann, bob }) {
      yield "disconnect";
      await ann.addBeforeKill(1);
      yield "kill Ann";
      await ann.sees([1]);
      yield "reconnect";
      await bob.addBeforeKill(2);
      yield "disconnect";
      yield "kill Bob";
      await bob.sees([1, 2]);
      yield "reconnect";
      await ann.sees([1, 2]);
    },
  },
];
