// The stored bytes of an object whose founder is a recovery code, and so never online.
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import type { Report } from "../lib/table.js";
import { withPair } from "./pair.js";

const EDITS = 10_000;
/** For a checkpoint that is due. */
const SETTLE_MS = 2500;

/** Returns the bytes that the owner and the writer store, after the writer has overwritten one field. */
function storedBytes(syncline: string, making: "create" | "found"): Promise<number[]> {
  return withPair(syncline, making, async ({ owner, writer, url }) => {
    const field = `http://${writer.endpoint}/api/v1/objects/${encodeURIComponent(url)}/data/x?identity=${writer.status().identity}`;
    for (let edit = 1; edit <= EDITS; edit++) assert.equal((await fetch(field, { method: "PUT", body: `${edit}` })).status, 204);
    writer.run("peers", "--wait", url);
    await sleep(SETTLE_MS);
    assert.equal(owner.run("get", url, "/x"), `${EDITS}`);
    return [owner, writer].map((peer) => peer.status().objects[0].bytes);
  });
}

export async function measureFounders(syncline: string, report: Report): Promise<void> {
  const [absent, present] = [await storedBytes(syncline, "found"), await storedBytes(syncline, "create")];
  for (const [at, name] of ["owner", "writer"].entries()) {
    const result = `${(absent[at] / present[at]).toFixed(2)}×: ${(absent[at] / 1000).toFixed(0)} KB against ${(present[at] / 1000).toFixed(0)} KB`;
    report(`the ${name}'s stored bytes after ${EDITS} edits with an absent founder, against a present one`, result, "at most 1.5×", absent[at] <= 1.5 * present[at]);
  }
}
