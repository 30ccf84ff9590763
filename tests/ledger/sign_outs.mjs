// Signing out. It must send all of a user's edits before it wipes them, or else change nothing.
import { setTimeout as sleep } from "node:timers/promises";
import { Fault, userOf } from "./model.mjs";
import { clock } from "./world/clock.mjs";

/** Milliseconds. With a network, the timeout only ends a hang. */
const TIMEOUTS = { network: 60_000, deadLink: 10 };

/** Lets the call finish. A program answers no other request meanwhile, so this moves only its frames. */
export async function outcomeOf(run, writer, hasNetwork) {
  let outcome = null;
  const call = writer.signOut(hasNetwork ? TIMEOUTS.network : TIMEOUTS.deadLink).then((reason) => (outcome = { reason }));
  call.catch(() => (outcome = {}));
  await run.until(`${writer.name} does not finish signing out`, async () => {
    await (writer.disk ? clock.advance(0) : sleep(1));
    const hasMoved = !outcome && hasNetwork && [await run.push(writer), await writer.link.pull()].includes(true);
    if (!outcome && !hasMoved && writer.disk) await writer.wait();
    return outcome;
  });
  return (await call).reason;
}

export async function signOut(run, writer, { hasNetwork }) {
  const tabs = run.writers.filter(({ name }) => userOf(name) === userOf(writer.name));
  const reason = await outcomeOf(run, writer, hasNetwork);
  const isExpected = ["", "rejected_edits", !hasNetwork && "unsent_edits"].includes(reason);
  if (!isExpected) throw new Fault("wrong sign-out", `${writer.name} has failed with ${reason}`);
  if (reason) return writer.settle();
  for (const tab of tabs) {
    for (const report of tab.takeReports()) run.ledger.report(tab.name, report);
    await tab.close();
    run.copies.delete(tab);
  }
  for (const tab of tabs) {
    await run.open(tab, { online: true });
    await run.sync(tab);
    await run.save(tab);
  }
}
