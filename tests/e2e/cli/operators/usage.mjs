// An object's bytes and its last change.
import assert from "node:assert/strict";
import { FOLD_BYTES, identity, jsonLines, noise, urlOf } from "./site.mjs";

const lastChange = (room) => async (site) => {
  const read = async () => (await site.ann("GET", `${room}/usage`)).changed_ms;
  let changed;
  const moves = async (step) => {
    const start = Date.now();
    await step();
    changed = await read();
    assert.ok(start <= changed && changed <= Date.now(), `${changed} after ${step}`);
  };
  const stays = async (...steps) => {
    for (const step of [...steps, () => site.restart()]) {
      await step();
      assert.equal(await read(), changed, `after ${steps}`);
    }
  };
  await moves(() => site.create(room));
  await stays(() => site.ann("POST", `${room}/compact`));
  const backup = await site.backUp();
  await moves(() => site.bob("PUT", `${room}/data/text`, noise(FOLD_BYTES)));
  await stays(() => site.setRole(room, "vera", "viewer"));
  await stays(() => site.ann("POST", `${room}/compact`));
  await stays(() => site.ok("erase-identity", identity("bob")), () => site.ok("compact", room, "--erase-history"));
  await moves(() => site.replace(backup, room));
  await stays();
};

export const USAGE_TESTS = {
  "only edits and restores move changed_ms, with a history": lastChange("board"),
  "only edits and restores move changed_ms, without a history": lastChange("plain"),

  async "ls, info and REST count content, history and files"(site) {
    const inUnits = (usage) => [Math.round(usage.stored_bytes / FOLD_BYTES), usage.history_bytes > FOLD_BYTES / 2, usage.file_bytes];
    for (const room of ["board", "plain"]) await site.create(room, { text: noise(FOLD_BYTES) });
    await site.ann("POST", "board/files", Buffer.alloc(1234));
    for (const step of [() => {}, () => site.restart()]) {
      await step();
      const lines = jsonLines(await site.ok("ls", "--usage", "--json"));
      assert.deepEqual(lines.map((line) => [line.url, ...inUnits(line)]), [[urlOf("board"), 1, true, 1234], [urlOf("plain"), 1, false, 0]]);
    }
    assert.deepEqual(inUnits(JSON.parse(await site.ok("info", "board", "--json"))), [1, true, 1234]);
    assert.match(await site.ok("ls", "board", "--usage"), /^URL +STORED +HISTORY +FILES +CHANGED\n\S+board +\d+ +\d+ +1234 +\d{4}-/);
    await site.ann("DELETE", "board/data/text");
    await site.ann("POST", "board/compact", { erase_history: true });
    assert.deepEqual(inUnits(await site.ann("GET", "board/usage")), [0, false, 1234]);

    await site.fails(["ls", "--usage"], 1, /cannot measure/, "bob");
    await site.fails(["ls", "--usage", "--watch"], 2, /--watch/);
    assert.equal(JSON.parse((await site.run(["info", "board", "--json"], "bob")).stdout).stored_bytes, undefined);
  },
};
