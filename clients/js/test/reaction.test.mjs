// What each kind of rejection calls for.
import assert from "node:assert/strict";
import test from "node:test";
import { CORRECTION } from "../dist/protocol/codec.js";
import { reactionTo } from "../dist/recovery/reaction.js";

const { none, deletes, rebuild } = CORRECTION;
const DENIED = {
  code: 403,
  reason: "denied",
  correction: rebuild,
  setbacks: 0,
  mayWrite: true,
};
const TABLE = [
  [{}, "divide"],
  [{ mayWrite: false }, "reject"],
  [{ correction: none, code: 429 }, "retry"],
  [{ relayed: true, code: 409, reason: "gap", waitsForOthers: true }, "retry"],
  [{ relayed: true, code: 409, reason: "gap", correction: none, waitsForOthers: false }, "reject"],
  [{ correction: deletes }, "delete in place"],
  [{ correction: deletes, viaView: true }, "reject in part"],
  [{ correction: deletes, hasStorage: true }, "reject in part"],
  [{ correction: deletes, isBuiltOn: true }, "reject in part"],
  [{ correction: deletes, rebuilding: true }, "reject in part"],
  [{ correction: deletes, reason: "depends_on_refused" }, "rebuild"],
  [{ code: 409, reason: "created_meanwhile", setbacks: 7 }, "rebuild"],
  [{ code: 409, reason: "created_meanwhile", setbacks: 8 }, "divide"],
  [{ code: 409, reason: "deletion_rejected" }, "rebuild"],
  [{ code: 409, reason: "depends_on_refused", relayed: true, restores: true }, "reject"],
  [{ relayed: true }, "reject in part"],
];

for (const [differences, reaction] of TABLE) {
  test(`${JSON.stringify(differences)}: ${reaction}`, () => {
    const facts = { ...DENIED, ...differences };
    assert.equal(
      reactionTo(facts, facts, { ...facts, hasDependents: () => facts.isBuiltOn }),
      reaction,
    );
  });
}
