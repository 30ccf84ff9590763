// The feature "leaving": clients leave the object by `unsubscribe` or `forget`.
import { setTimeout as sleep } from "node:timers/promises";
import { countTokens } from "./effects.mjs";
import { Fault } from "./model.mjs";
import { clock } from "./world/clock.mjs";

export const keepsCopy = (writer) => writer.disk || writer.file;

/** Awaits `call`, and repeats `step` meanwhile. A program answers no other request until then. */
async function finish(run, writer, call, step) {
  let isDone = false;
  call.finally(() => (isDone = true)).catch(() => {}); // awaited below
  await run.until(`${writer.name} does not leave the object`, async () => {
    await (writer.disk ? clock.advance(0) : sleep(1));
    if (!isDone && !(await step()) && writer.disk) await writer.wait();
    return isDone;
  });
  await call;
}

/** No edit is excused: the hub has it by then, or it stays in the stored copy. */
export async function unsubscribe(run, writer, { hasNetwork }) {
  await run.save(writer);
  run.copies.delete(writer);
  if (!hasNetwork) await writer.link.cut();
  const exchange = async () => [await run.push(writer), await writer.link.pull()].includes(true);
  await finish(run, writer, writer.unsubscribe(), hasNetwork ? exchange : () => writer.link.cut());
  await writer.settle();
  // The next start gets no frame, so its copy must come from the storage.
  await run.restart(writer);
}

/** Any edit that the hub has not answered may be lost, and one that the writer has not sent must be. */
export async function forget(run, writer) {
  await run.save(writer);
  await writer.settle();
  for (const report of writer.takeReports()) run.ledger.report(writer.name, report);
  const unanswered = run.ledger.editsOf(writer.name).filter(({ delivered }) => delivered === Infinity);
  for (const edit of unanswered) edit.mayBeLost = true;
  const isNew = ({ token }, edit) => run.ledger.edits.find(({ puts }) => puts.some((put) => put.token === token)) === edit;
  const unsent = unanswered.filter(({ heldUntil }) => heldUntil === undefined).flatMap((edit) => edit.puts.filter((put) => isNew(put, edit)));

  await finish(run, writer, writer.forget(), () => false);
  await writer.close({ crash: true });
  run.copies.delete(writer);
  await run.open(writer, { online: true });
  await writer.settle();
  const reports = writer.takeReports();
  if (reports.length > 0) throw new Fault("wrong forget", `${writer.name} still lists ${JSON.stringify(reports)}`);
  await run.sync(writer);
  await run.save(writer);
  const stored = countTokens((await run.hub.content()).value);
  const arrived = unsent.find(({ token }) => stored.has(token));
  if (arrived) throw new Fault("wrong forget", `the hub has ${arrived.token} at ${arrived.place}`);
}
