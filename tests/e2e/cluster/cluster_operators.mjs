// An operator's jobs on two hubs, through the one that does not own the object.
import assert from "node:assert/strict";
import test from "node:test";
import { Cluster } from "../cli/operators/cluster.mjs";
import { interrupt } from "../cli/operators/maintain.mjs";
import { tokenOf } from "../cli/operators/site.mjs";
import { testOperators } from "../cli/operators/suite.mjs";

testOperators(Cluster);

test("a restore stores a part again that another hub has erased", async (t) => {
  const site = await Cluster.open(t);
  await site.create("board");
  const { file } = await site.ann("POST", "board/files", Buffer.from("photo"));
  const command = ["restore", await site.backUp("--only", "board"), "--only", "board"];
  await site.ann("DELETE", "board");
  let part;
  await interrupt(site.hub, tokenOf("operator"), command, ({ arguments: { key } }) => {
    if (part) return true;
    if (key?.startsWith("~files/part/")) part = key;
    return false;
  });
  await site.purge(part);
  await site.ok(...command);
  assert.equal(String(await site.ann("GET", `board/files/${file}`)), "photo");
});
