// The feature "full tenants": the object's tenant has no space, or only for a few edits. Its limit is lifted before a client syncs.

/** The hub answers each round, and the client may resend. */
async function exchange(run, writer) {
  for (let round = 0; round < 4; round++) {
    await run.push(writer);
    if (!(await run.pull(writer))) await writer.wait();
  }
}

async function lowerLimit({ hub }, _writer, bytesLeft) {
  await hub.limitTenant((await hub.tenant()).total_bytes + bytesLeft);
}

export async function raiseLimit({ hub }) {
  if (hub.tenantLimit !== null) await hub.limitTenant(null);
}

export const TENANT_EVENTS = {
  "the tenant fills up": { needs: "full tenants", weight: 70, choose: (chance) => chance.pick([0, 0, 0, 60, 200]), perform: lowerLimit },
  "the limit is lifted": { needs: "full tenants", weight: 5, perform: raiseLimit },
  "exchange frames": { needs: "full tenants", weight: 70, for: (writer) => writer.link, perform: exchange },
};
