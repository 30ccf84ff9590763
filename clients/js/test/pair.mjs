// Two clients that share one object through a fake hub.
import assert from "node:assert/strict";
import { ALICE, BOARD, BOB, scenario } from "./scenario.mjs";

/** Runs `body` with Alice's and Bob's views of one object. `shared()` waits until each has the other's writes. */
export function pair(name, initial, body) {
  scenario(name, async (hub, syncer) => {
    const [alices, bobs] = [ALICE, BOB].map((user) => syncer(user, { strictLists: false }));
    const alice = await alices.create(BOARD, initial, { access: "open" });
    const bob = await bobs.subscribe(BOARD);
    const shared = async () => {
      await Promise.all([alice.flush(), bob.flush()]);
      await Promise.all([alices.ping(), bobs.ping()]);
      assert.deepEqual(bob.toJSON(), alice.toJSON());
      for (const each of [alice, bob])
        assert.deepEqual(
          JSON.parse(JSON.stringify(each.value)),
          JSON.parse(JSON.stringify(each.toJSON())),
        );
    };
    await body({ hub, alice, bob, mine: alice.value, theirs: bob.value, shared });
    await shared();
  });
}
