// The feature "silent links": a connection stops passing frames, and is not closed. Before its next sync, the client calls
// `reconnect()`, which must replace it.
import { Fault } from "./model.mjs";
import { clock } from "./world/clock.mjs";

/** Virtual milliseconds that a JavaScript client may take. */
const REPLACED_WITHIN = 6000;

async function silence(run, writer) {
  await run.sync(writer);
  writer.link.silence();
}

export async function replaceSilentLink(run, writer) {
  if (!writer.link?.isSilent) return;
  await writer.reconnect();
  const problem = `${writer.name} keeps a silent connection`;
  if (writer.disk) {
    await clock.advance(REPLACED_WITHIN);
    if (writer.link.isSilent) throw new Fault("stuck", problem);
    return;
  }
  await run.until(problem, async () => {
    await writer.wait();
    return !writer.link.isSilent;
  });
  await writer.settle();
}

export const SILENT_LINK_EVENTS = {
  "the link falls silent": { needs: "silent links", weight: 12, for: (writer) => writer.disk, perform: silence },
  // It takes 5 real seconds.
  "a program's link falls silent": { needs: "silent links of programs", weight: 4, for: (writer) => writer.link && !writer.disk, perform: silence },
};
