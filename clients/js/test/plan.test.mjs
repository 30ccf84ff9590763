// How a replica goes on after each kind of answer to its subscription.
import assert from "node:assert/strict";
import test from "node:test";
import { DIVERGENCES, planAnswer, planCatchUp, planReader } from "../dist/replica/plan.js";

// Each row ends with two plans: if the replica has asked for changes, and if for the hub's state.
const WANTS = ["changes", "state"];

const ANSWERS = [
  [{}, "resume", "resume"],
  [{ needsRebuild: true }, "ask again", "rebase"],
  [{ sharesIds: false }, "ask again", "rebase"],
  [{ isOfAnother: true }, "recreated", "recreated"],
  [{ isOfAnother: true, needsRebuild: true }, "recreated", "recreated"],
  // A compaction also leaves the mark of another incarnation.
  [{ isOfAnother: true, sharesIds: false }, "ask again", "rebase"],
  [{ lacksIdMaps: true }, "ask for maps", "ask for maps"],
  [{ lacksIdMaps: true, isOfAnother: true, needsRebuild: true }, "ask for maps", "ask for maps"],
];
for (const [facts, ...plans] of ANSWERS) {
  test(`an answer with ${JSON.stringify(facts)} leads to ${plans}`, () => {
    const actual = WANTS.map((want) => planAnswer({ want, sharesIds: true, ...facts }));
    assert.deepEqual(actual, plans);
  });
}

const CATCH_UPS = [
  [[], false, "resume", "resume"],
  [["holdsRejected"], true, "ask again", "rebase"],
  [["wasReapplied"], false, "ask again", "rebase"],
  [["collides"], false, "ask again", "rebase"],
  [["undoMeetsOthers"], false, "ask again", "rebase"],
  [["deletesUsedRecord"], false, "ask again", "rebase"],
  [DIVERGENCES, true, "ask again", "rebase"],
];
for (const [found, isTainted, ...plans] of CATCH_UPS) {
  test(`a catch-up that finds [${found}] leads to ${plans}`, () => {
    const findings = Object.fromEntries(
      DIVERGENCES.map((each) => [each, () => found.includes(each)]),
    );
    assert.deepEqual(
      WANTS.map((want) => planCatchUp(findings, want)),
      plans.map((plan) => ({ plan, isTainted })),
    );
  });
}

const READERS = [
  [{}, "resume", "resume"],
  [{ inserts: true }, "revert", "revert"],
  [{ inserts: true, deletes: true }, "revert", "revert"],
  [{ deletes: true }, "ask again", "resume"],
  [{ deletes: true, ofContent: true }, "ask again", "revert"],
];
for (const [facts, ...plans] of READERS) {
  test(`a reader with ${JSON.stringify(facts)} leads to ${plans}`, () => {
    const changes = { ...facts, deletesContent: () => facts.ofContent };
    const actual = WANTS.map((want) => planReader(changes, want));
    assert.deepEqual(actual, plans);
  });
}
