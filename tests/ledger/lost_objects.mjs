// The hub is restored from a backup that is older than the object. The clients' copies are then all that is left of it.
import { kindOf } from "./board.mjs";
import { Fault } from "./model.mjs";
import { outcomeOf } from "./sign_outs.mjs";

/** With the feature "owner's copy", this writer owns the object. */
export const OWNING_WRITER = "ann";

/** Before the object is back, the user of `leaver` tries to sign out, if there is one. */
export async function loseObject(run, leaver) {
  const { hub, ledger, writers } = run;
  const isText = async () => kindOf((await hub.stored()).get("summary")) === "text";
  const wasText = await isText();
  await hub.restore();
  for (const writer of writers) {
    await writer.link.cut();
    await writer.settle();
  }
  for (const edit of ledger.edits.slice(1)) Object.assign(edit, { delivered: Infinity, mayBeRejected: true });
  run.lostAt = ledger.restoredAt = ++ledger.time;
  if (leaver) {
    const reason = await outcomeOf(run, leaver, true);
    if (reason !== "unsent_edits") throw new Fault("wrong sign-out", `${leaver.name} has a lost object, and gets "${reason}"`);
    await run.save(leaver);
    await run.restart(leaver);
  }
  if (!run.setup.features.includes("owner's copy")) return run.createObject();
  const owner = writers.find(({ name }) => name === OWNING_WRITER);
  await owner.allowCreation();
  await run.sync(owner);
  if (wasText && !(await isText())) ledger.resentSummary();
  // Her next page only subscribes, like the others.
  await run.save(owner);
  await run.restart(owner);
}
