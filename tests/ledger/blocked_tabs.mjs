// The feature "blocked tabs": a further tab of a user shows a dialog, while it holds a transaction or the locks.
// The user's other tabs must work online meanwhile. It goes on before any step that needs the storage.
import { Fault } from "./model.mjs";

const isTab = (writer) => writer.disk;
const someHold = (chance) => chance.pick(["transaction", "transaction", "locks"]);

/** The new page cannot read the storage, which may have unsent edits of the user's other tab. */
async function openBeside(run, writer, hold) {
  writer.disk.unblock();
  // The model takes a writer's copy to have all of its own edits.
  if (run.ledger.editsOf(writer.name).some(({ delivered }) => delivered === Infinity)) await run.sync(writer);
  await run.save(writer);
  await writer.close();
  run.copies.delete(writer);
  writer.disk.block(hold);
  await run.open(writer, { online: true, start: () => writer.open({ isBlocked: true }) });
  if (writer.storageErrors === 0) throw new Fault("no storage error", `${writer.name} has opened the object beside a blocked tab`);
}

export const BLOCKED_TAB_EVENTS = {
  "block a tab": { needs: "blocked tabs", isLocal: true, weight: 15, for: isTab, choose: someHold, perform: (_run, writer, hold) => writer.disk.block(hold) },
  "open beside a blocked tab": { needs: "blocked tabs", weight: 15, for: isTab, choose: someHold, perform: openBeside },
  "let the blocked tab go on": { needs: "blocked tabs", isLocal: true, weight: 10, for: isTab, perform: (_run, writer) => writer.disk.unblock() },
};
