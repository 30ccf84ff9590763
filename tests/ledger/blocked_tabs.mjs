// The feature "blocked tabs": a further tab of a user shows a dialog, while it holds a transaction or the locks.
// The user's other tabs must work online meanwhile. It goes on before any step that needs the storage.
import { Fault } from "./model.mjs";

const isTab = (writer) => writer.disk;
const someHold = (chance) => chance.pick(["transaction", "transaction", "locks"]);

/** Virtual milliseconds. */
const BRIEF = 20_000;

/** A rebuild of edits from before the block waits for its end. So it ends by itself if there are some. */
function block(run, { disk }, hold) {
  const hasUnsent = run.writers.some((tab) => tab.disk === disk && tab.object.pending > 0);
  disk.block(hold, hasUnsent ? BRIEF : Infinity);
}

/** The new page cannot read the storage, which may have unsent edits of the user's other tab. */
async function openBeside(run, writer, hold) {
  writer.disk.unblock();
  // The model takes a writer's copy to have all of its own edits.
  if (run.ledger.editsOf(writer.name).some(({ delivered }) => delivered === Infinity)) await run.sync(writer);
  await run.save(writer);
  await writer.close();
  run.copies.delete(writer);
  block(run, writer, hold);
  await run.open(writer, { online: true, start: () => writer.open({ isBlocked: true }) });
  if (writer.storageErrors === 0) throw new Fault("no storage error", `${writer.name} has opened the object beside a blocked tab`);
}

export const BLOCKED_TAB_EVENTS = {
  "block a tab": { needs: "blocked tabs", isLocal: true, weight: 15, for: isTab, choose: someHold, perform: block },
  "open beside a blocked tab": { needs: "blocked tabs", weight: 15, for: isTab, choose: someHold, perform: openBeside },
  "let the blocked tab go on": { needs: "blocked tabs", isLocal: true, weight: 10, for: isTab, perform: (_run, writer) => writer.disk.unblock() },
};
