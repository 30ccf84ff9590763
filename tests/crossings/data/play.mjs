// Plays the cells of one column side by side, each on its own object.
import assert from "node:assert/strict";
import { isDeepStrictEqual } from "node:util";
import { until } from "../../support/until.mjs";
import { User } from "./user.mjs";

let objects = 0;

/** Runs `action` for each cell that has not failed. An exception fails only that cell. */
async function forEach(cells, action) {
  await Promise.all(cells.filter((cell) => !cell.error).map((cell) => action(cell).catch((error) => (cell.error = error))));
}

function sync(setting, cells) {
  return forEach(cells, async ({ url, ann, bob }) => {
    // A client may still be rebuilding its copy after a rejection.
    await until(async () => {
      await setting.sync(url);
      return isDeepStrictEqual(await ann.content(), await bob.content());
    }, "equal copies");
  });
}

const subscribe = (program, cells) => forEach(cells, ({ url }) => program.call("subscribe", { url }));

async function kill(setting, cells, program) {
  await program.saveAndDie();
  await setting.start(program);
  await subscribe(program, cells);
}

/** What a column may yield. */
const EVENTS = {
  sync,
  "disconnect": (setting) => setting.disconnect(),
  "stall": (setting) => setting.cable.stall(),
  async "reconnect"(setting, cells) {
    // Bob's edits always arrive first.
    await forEach(cells, ({ url }) => setting.flush(setting.bob, url));
    // Otherwise Ann's peer might get a demotion between two of her edits.
    if (setting.flushesLocally) await forEach(cells, ({ url }) => setting.flush(setting.ann, url));
    await setting.reconnect();
    await sync(setting, cells);
  },
  "back up": (setting) => setting.backUp(),
  "restore": (setting) => setting.restore(),
  "kill Ann": (setting, cells) => kill(setting, cells, setting.ann),
  "kill Bob": (setting, cells) => kill(setting, cells, setting.bob),
};

async function* lifeOf(cell) {
  yield "sync";
  yield* cell.script.play(cell);
  if (!cell.keepsReport) await cell.ann.hasNoReport();
  await cell.bob.hasNoReport();
}

/** Sets `error` in each cell that fails. All `cells` have the same `script`. */
export async function play(setting, cells) {
  for (const program of [setting.ann, setting.bob]) program.columnOptions = { strict_lists: false, ...cells[0].script.options };
  try {
    await setting.open();
    await forEach(cells, async (cell) => {
      const initial = { cards: cell.holder.cards({ id: "card", work: cell.row.initial }), log: [] };
      const url = await setting.create(`${++objects}-board`, initial);
      Object.assign(cell, { setting, url, ann: new User(setting.ann, cell), bob: new User(setting.bob, cell), life: lifeOf(cell) });
    });
    await setting.connected(setting.ann);
    await subscribe(setting.ann, cells);
    for (;;) {
      const events = new Set();
      await forEach(cells, async ({ life }) => events.add((await life.next()).value));
      events.delete(undefined);
      assert.ok(events.size <= 1, `the cells of one column yield different events: ${[...events]}`);
      const [event] = events;
      if (!event) break;
      await EVENTS[event](setting, cells);
    }
  } catch (error) {
    for (const cell of cells) cell.error ??= error;
  } finally {
    await setting.close();
  }
}
