// A queue's cost follows its live elements.
import assert from "node:assert/strict";
import { pair } from "./pair.mjs";
import { repeat } from "./scenario.mjs";

pair(
  "a change of a queue reads none of its past elements",
  { queue: [] },
  async ({ alice, bob, mine, theirs, shared }) => {
    const mirror = bob.toJSON();
    bob.on("changed", (changes) => changes.forEach((change) => repeat(mirror, change)));
    alice.on("changed", () => {});
    for (let n = 0; n < 300; ++n) if (mine.queue.push({ n }) > 3) mine.queue.shift();
    await shared();
    let reads = 0;
    for (const { data } of [alice, bob]) {
      let item = data.get("queue")._start;
      for (let step = 0; step < 100; ++step) item = item.right;
      const { right } = item;
      Object.defineProperty(item, "right", { get: () => (++reads, right) });
    }
    mine.queue.push({ n: 300 });
    mine.queue.shift();
    await Promise.all([alice.flush(), bob.once("changed")]);
    assert.equal(reads, 0);

    theirs.queue.unshift({ n: -1 });
    mine.queue.splice(0, 2);
    await shared();
    assert.deepEqual(mirror, { queue: [{ n: -1 }, { n: 300 }] });
  },
);
