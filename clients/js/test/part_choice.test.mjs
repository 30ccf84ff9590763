// Whose stored data a syncer opens, for each kind of storage and login.
import assert from "node:assert/strict";
import test from "node:test";
import { ANONYMOUS } from "../dist/protocol/rules.js";
import { choosePart, otherUserOf, UNIDENTIFIED } from "../dist/storage/part_choice.js";
import { FIRST } from "../dist/storage/parts.js";

const entry = (id, fields) => [
  id,
  { hub: "hub", identity: "", subject: "", time: 1, mark: `mark of ${id}`, ...fields },
];
const ann = entry("ann", { identity: "ann", subject: "iss ann" });
const bob = entry("bob", { identity: "bob", subject: "iss bob" });
const annElsewhere = entry("old", { ...ann[1], hub: "former" });
const annWiped = entry("ann", { hub: "", wiped: true });
/** Parts without a token: on a device without users, after Ann's session, and of a visitor after it. */
const nameless = entry("nameless", { author: "" });
const expired = entry("expired", { author: "ann" });
const visitor = entry("visitor", { author: "ann", isVisitor: true });

const using = ([id, user], rest) => ({ id, user, ...rest });
const asAnn = { tokenless: { author: ann[1], wasEdited: true } };

function choose(everyone, { edited = [], subject = "", movedId, isVisitor = false, ...rest }) {
  return choosePart({
    everyone,
    edited: new Set(edited),
    hub: "hub",
    formerHubs: [],
    identity: "",
    chosen: null,
    claim: { subject, movedId, isVisitor },
    fresh: { id: "new", mark: "new mark", time: 9 },
    ...rest,
  });
}

/** The IDs in a choice, without what is empty. */
function summaryOf({ part, listed, left, elsewhere, unclaimed }) {
  const summary = {
    opens: part.id,
    isListed: listed && true,
    sendsAs: part.tokenless?.author.identity,
    isVisitor: part.user.isVisitor,
    left: left?.[0],
    elsewhere: elsewhere.map(([id]) => id).join(),
    unclaimed: unclaimed.map(([id]) => id).join(),
  };
  return Object.fromEntries(Object.entries(summary).filter(([, value]) => value));
}

// Each row has the storage's users, the most recent first, then the login and the choice.
// prettier-ignore
const CHOICES = [
  ["the first user gets the part without a prefix", [], { identity: "ann" }, { opens: FIRST }],
  ["another user gets a new part", [ann], { identity: "bob" }, { opens: "new" }],
  ["the last user needs no new record", [ann, bob], { identity: "ann" }, { opens: "ann", isListed: true }],
  ["an identity finds an earlier user", [bob, ann], { identity: "ann" }, { opens: "ann" }],
  ["a token finds its user offline", [bob, ann], { subject: "iss ann" }, { opens: "ann" }],
  ["a token finds a user who had only an identity", [bob, entry("ann", { identity: "ann" })], { subject: "iss ann" }, { opens: "ann" }],
  ["the hub's word counts more than the token", [bob, ann], { identity: "ann", subject: "iss bob" }, { opens: "ann" }],
  ["an unknown token opens no user's part", [ann], { subject: "iss eve" }, { opens: "new" }],
  ["a token that cannot be fetched opens the last user's", [bob, ann], { subject: null }, { opens: "bob", isListed: true }],
  ["a wiped part is not used again", [annWiped], { identity: "ann" }, { opens: "new" }],

  ["another hub has other parts", [annElsewhere], { identity: "ann" }, { opens: "new" }],
  ["a part follows the hub from a former address", [annElsewhere], { identity: "ann", formerHubs: ["former"] }, { opens: "old" }],
  ["a part follows a hub that has its objects", [annElsewhere], { identity: "ann", movedId: "old" }, { opens: "old" }],
  ["a part at a former address joins the present one", [ann, annElsewhere], { identity: "ann", formerHubs: ["former"] }, { opens: "ann", isListed: true, elsewhere: "old" }],
  ["another user's part stays at a former address", [annElsewhere], { identity: "bob", formerHubs: ["former"], movedId: "old" }, { opens: "new" }],

  ["edits without a token are the last user's", [ann], {}, { opens: "new", sendsAs: "ann" }],
  ["they continue offline", [expired, ann], { edited: ["expired"] }, { opens: "expired", isListed: true, sendsAs: "ann" }],
  ["they do not continue after another user", [bob, expired, ann], { edited: ["expired"] }, { opens: "new", sendsAs: "bob" }],
  ["they are offered to a user who signs in", [expired, ann], { identity: "ann", edited: ["expired"] }, { opens: "ann", isListed: true, unclaimed: "expired" }],
  ["a new user does not open them", [expired, ann], { identity: "bob", edited: ["expired"] }, { opens: "new", unclaimed: "expired" }],
  ["a device's first user opens them", [nameless], { identity: "ann", edited: ["nameless"] }, { opens: "nameless", isListed: true }],
  ["they have no author after a wipe", [annWiped], {}, { opens: "new" }],
  ["a syncer leaves its nameless part for the user's", [nameless, ann], { identity: "ann", chosen: using(nameless) }, { opens: "ann", left: "nameless" }],

  ["a visitor does not open the last user's part", [ann], { subject: null, isVisitor: true }, { opens: "new", isVisitor: true }],
  ["a device without users has no visitors", [], { isVisitor: true }, { opens: FIRST }],
  ["a visitor does not open another's edits", [visitor, ann], { isVisitor: true, edited: ["visitor"] }, { opens: "new", isVisitor: true }],
  ["a visitor keeps its own edits", [visitor, ann], { isVisitor: true, edited: ["visitor"], chosen: using(visitor) }, { opens: "visitor", isListed: true, isVisitor: true }],
];
for (const [name, everyone, login, expected] of CHOICES) {
  test(name, () => {
    const before = structuredClone(everyone);
    assert.deepEqual(summaryOf(choose(everyone, login)), expected);
    assert.deepEqual(everyone, before);
  });
}

test("a syncer learns that its part was wiped", () => {
  assert.equal(choose([annWiped], { identity: "ann", chosen: using(ann) }), "wiped");
});

test("the new record has the confirmed token's subject, and keeps the mark", () => {
  const login = { identity: "ann", confirmedSubject: "other ann", movedId: UNIDENTIFIED };
  assert.deepEqual(choose([ann], login).part.user, {
    ...ann[1],
    subject: "other ann",
    time: 9,
    earlier: UNIDENTIFIED,
  });
});

const unedited = { tokenless: { author: ann[1], wasEdited: false } };
const byToken = using(entry("token", { subject: "iss ann" }));
// Each row has the part, whom the hub confirms, whether an open object has edits, and the other user.
// prettier-ignore
const CONFIRMATIONS = [
  ["a user's part takes that user", using(ann), "ann", false, null],
  ["a user's part takes no other user", using(ann), "bob", false, "ann"],
  ["a token's part takes that token", byToken, "ann", false, null],
  ["a token's part takes no other token", byToken, "bob", false, "iss ann"],
  ["stored edits without a token go to their author", using(expired, asAnn), "ann", false, null],
  ["they go to no other user", using(expired, asAnn), "bob", false, "ann"],
  ["they allow an anonymous session", using(expired, asAnn), ANONYMOUS, false, null],
  ["open edits without a token go to no other user", using(expired, unedited), "bob", true, "ann"],
  ["a part without a token or edits takes any user", using(expired, unedited), "bob", false, null],
];
for (const [name, part, identity, isEdited, other] of CONFIRMATIONS) {
  test(`on connecting, ${name}`, () =>
    assert.equal(otherUserOf(part, { identity, subject: `iss ${identity}` }, isEdited), other));
}
