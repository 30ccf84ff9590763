// The feature "lost grants": a user's new token does not cover the object. Her copies must stay open and keep their edits.
// She gets the grant back before any step that needs the hub.
import { Fault, userOf } from "./model.mjs";

const clientsOf = (run, writer) => run.writers.filter(({ name, link }) => link && userOf(name) === userOf(writer.name));

/** The hub closes a connection whose token has changed its rights. */
async function renewToken(run, writer) {
  for (const client of clientsOf(run, writer)) {
    await client.link.cut(1012);
    await client.settle();
  }
}

async function loseGrant(run, writer) {
  run.hub.withoutGrant.add(userOf(writer.name));
  await renewToken(run, writer);
  await run.until(`${writer.name} may still write without a grant`, async () => {
    await run.push(writer);
    if (!(await run.pull(writer))) await writer.wait();
    return !(await writer.mayWrite());
  });
  const reason = await writer.endReason();
  if (reason) throw new Fault("wrongly ended", `${writer.name} has ended with ${reason} after losing the grant`);
}

export async function returnGrant(run, writer) {
  if (run.hub.withoutGrant.delete(userOf(writer.name))) await renewToken(run, writer);
}

const hasStorage = (writer) => writer.disk || writer.file;

export const GRANT_EVENTS = {
  "lose the grant": { needs: "lost grants", opens: true, weight: 15, for: hasStorage, perform: loseGrant },
  "get the grant back": { needs: "lost grants", weight: 5, for: hasStorage, perform: returnGrant },
};
