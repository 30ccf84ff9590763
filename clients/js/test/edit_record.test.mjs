// The bytes of a stored edit, which earlier releases read and write too.
import assert from "node:assert/strict";
import test from "node:test";
import * as Y from "yjs";
import { queued } from "../dist/queue/edit.js";
import { decodeEdit, encodeEdit } from "../dist/storage/edit_record.js";

const id = { client: 7, clock: 1 };
const units = { ...id, len: 2 };
const update = Uint8Array.of(0, 0);
const plain = { update, marks: [], relayed: false, viaView: false, restores: false };
const place = { parent: Y.createID(7, 0), key: null, root: "data", path: ["a"], removal: [0, 1] };
const full = {
  update,
  marks: [{ kind: "replacement", ...units }],
  relayed: true,
  viaView: true,
  restores: true,
  wholes: [[units]],
  declared: { moves: [{ from: id, to: id }], isComplete: true },
  members: [{ update, viaView: true }],
  isUndo: true,
  restored: [{ ...units, copy: id }],
  blind: true,
  madeIn: "v0",
  unaware: true,
  rebased: true,
  writer: "tab",
  places: new Map([["7:1", place]]),
  original: { ...plain, incarnation: "i0", past: [plain] },
};

const GOLDEN = [
  [
    "without optional fields",
    plain,
    "",
    "AXYLBnVwZGF0ZXQCAAAHcmVsYXllZHkHdmlhVmlld3kLaW5jYXJuYXRpb253AmkxCHJlc3RvcmVzeQVibGluZHkF" +
      "bWFya3N1AAZ3aG9sZXN/B21lbWJlcnN/Bm1hZGVJbn8GcGxhY2VzdQA=",
  ],
  [
    "with every field",
    full,
    "v1",
    "AXYTBnVwZGF0ZXQCAAAHcmVsYXllZHgHdmlhVmlld3gLaW5jYXJuYXRpb253AmkxCHJlc3RvcmVzeAVibGluZHgF" +
      "bWFya3N1AXYEBGtpbmR3C3JlcGxhY2VtZW50BmNsaWVudH0HBWNsb2NrfQEDbGVufQIGd2hvbGVzdQF1AXYDBmNs" +
      "aWVudH0HBWNsb2NrfQEDbGVufQIHbWVtYmVyc3UBdgIGdXBkYXRldAIAAAd2aWFWaWV3eAZtYWRlSW53AnYwBnBs" +
      "YWNlc3UBdQZ3Azc6MXUCfQd9AH53BGRhdGF1AXcBYXUCfQB9AQR2aWV3dwJ2MQZpc1VuZG94CHJlc3RvcmVkdQF2" +
      "BAZjbGllbnR9BwVjbG9ja30BA2xlbn0CBGNvcHl2AgZjbGllbnR9BwVjbG9ja30BCGRlY2xhcmVkdgIFbW92ZXN1" +
      "AXYCBGZyb212AgZjbGllbnR9BwVjbG9ja30BAnRvdgIGY2xpZW50fQcFY2xvY2t9AQppc0NvbXBsZXRleAd1bmF3" +
      "YXJleAdyZWJhc2VkeAZ3cml0ZXJ3A3RhYghvcmlnaW5hbHUCdGsBdgsGdXBkYXRldAIAAAdyZWxheWVkeQd2aWFW" +
      "aWV3eQtpbmNhcm5hdGlvbncCaTAIcmVzdG9yZXN5BWJsaW5kfwVtYXJrc3UABndob2xlc38HbWVtYmVyc38GbWFk" +
      "ZUlufwZwbGFjZXN1AHRrAXYLBnVwZGF0ZXQCAAAHcmVsYXllZHkHdmlhVmlld3kLaW5jYXJuYXRpb253AmkwCHJl" +
      "c3RvcmVzeQVibGluZH8FbWFya3N1AAZ3aG9sZXN/B21lbWJlcnN/Bm1hZGVJbn8GcGxhY2VzdQA=",
  ],
];

for (const [name, edit, view, base64] of GOLDEN) {
  test(`an edit ${name} keeps its stored bytes`, () => {
    const bytes = new Uint8Array(Buffer.from(base64, "base64"));
    assert.deepEqual(encodeEdit(queued(edit, 1), "i1", view), bytes);
    const read = decodeEdit(bytes);
    assert.deepEqual(encodeEdit(queued(read.edit, 1), read.incarnation, read.view), bytes);
  });
}
