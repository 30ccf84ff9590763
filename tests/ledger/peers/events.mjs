// The events between the edits of peers. The fields are those of ../events.mjs.
import { unlessRefused } from "./peer.mjs";

const isFounder = (peer) => peer.name === "ann";
const isRunning = (peer) => peer.isRunning;
/** Ann is the founder, or with a recovery code an owner. Bob stays a member, so that a restored founder has someone to ask. */
const REMOVABLE = ["cat", "dan"];
/** Overwritten until an owner writes a checkpoint. A larger one would travel in parts, which stall for 20 s. */
export const PADDING = "x".repeat(128 * 1024);

/** With `isUnnoticed`, the member goes offline first, so that it keeps writing. */
const roleChange = (weight, role, { isUnnoticed = false } = {}) => ({
  weight,
  for: (peer) => peer.isRunning && (isFounder(peer) || peer.wasOwner),
  choose: (chance) => chance.pick(REMOVABLE),
  async perform(run, owner, name) {
    const member = run.peer(name);
    if (isUnnoticed) run.move(member, member.name);
    member.wasRevoked = true;
    // A removed member sends nothing, not even what it alone has confirmed for others.
    if (!role) for (const operation of run.operations) if (operation.peer !== member) operation.mayLackWitness = true;
    member.wasOwner ||= role === "owner";
    const url = run.membersUrl;
    const { identity } = member;
    if (member !== owner) await unlessRefused(role ? owner.command("invite", { url, identity, role }) : owner.syncer.kick(url, identity));
  },
});

/** Notes that `peer` has lost what it did after `time`, and perhaps what it has confirmed for others. */
export function forgetSince(run, peer, time) {
  peer.wasRestored = true;
  for (const operation of run.operations) {
    if (operation.peer !== peer) operation.mayLackWitness = true;
    else if (operation.time > time) operation.isForgotten = true;
  }
}

async function loseStore(run, peer) {
  await peer.stop();
  peer.loseStore();
  forgetSince(run, peer, 0);
}

export const EVENTS = {
  sync: { weight: 14, perform: (run) => run.sync() },
  "move to network": { weight: 22, for: () => true, choose: (chance) => chance.pick([0, 1, 1, 2]), perform: (run, peer, network) => run.move(peer, network) },
  stop: { needs: "restarts", weight: 6, for: isRunning, perform: (run, peer) => run.stop(peer) },
  start: { weight: 20, for: (peer) => !peer.isRunning, perform: (_run, peer) => peer.start() },
  "run a program": { needs: "restarts", weight: 4, for: isRunning, perform: (run, peer, _argument, chance) => run.editInProgram(peer, chance) },
  "change the tab": { needs: "browser", weight: 5, for: (peer) => peer.isBrowser && peer.isRunning, perform: (_run, peer) => peer.changeTab() },

  kick: roleChange(3),
  demote: roleChange(2, "reader"),
  "disconnect and kick": roleChange(5, undefined, { isUnnoticed: true }),
  "disconnect and demote": roleChange(4, "reader", { isUnnoticed: true }),
  invite: roleChange(12, "writer"),
  "name as owner": { ...roleChange(4, "owner"), needs: "co-owners" },
  resume: { weight: 10, for: (peer) => peer.isRunning && peer.wasRevoked, perform: (run, peer) => run.rejectedEdits(peer, "resume") },
  drop: {
    weight: 2,
    for: (peer) => peer.isRunning && peer.wasRevoked,
    async perform(run, peer) {
      await run.rejectedEdits(peer, "drop");
      for (const operation of run.operations) if (operation.peer === peer) operation.mayBeDropped = true;
    },
  },

  prune: {
    needs: "pruning",
    weight: 7,
    for: (peer) => peer.isRunning && (isFounder(peer) || peer.wasOwner),
    async perform(run, peer) {
      let { bytes } = await peer.status(run.url);
      await run.until(async () => {
        const status = await peer.status(run.url);
        if (status.role !== "owner" || status.bytes < bytes || !(await run.mayWrite(peer))) return null;
        ({ bytes } = status);
        peer.object.doc.getMap("padding").set("text", PADDING);
        await unlessRefused(peer.object.flush());
        return `${peer.name} does not prune`;
      }, { pause: 0 });
    },
  },

  "back up": {
    needs: "restores",
    weight: 6,
    for: (peer) => peer.isRunning && !peer.isBrowser,
    async perform(run, peer) {
      await peer.useBackup("backup");
      peer.backupTime = run.ledger.time;
    },
  },
  restore: {
    needs: "restores",
    weight: 8,
    for: (peer) => peer.backupTime,
    async perform(run, peer) {
      await run.stop(peer);
      await peer.useBackup("restore");
      forgetSince(run, peer, peer.backupTime);
      await peer.start();
    },
  },
  "keep only the key": {
    needs: "lost stores",
    weight: 3,
    for: isFounder,
    async perform(run, peer) {
      await loseStore(run, peer);
      await peer.start();
      await run.rejoin(peer);
    },
  },
  "keep only the key, and create again": {
    needs: "lost stores",
    weight: 3,
    for: isFounder,
    async perform(run, peer) {
      await loseStore(run, peer);
      run.move(peer, peer.name);
      await peer.start();
      await run.create();
      await run.rejoin(peer);
      await run.rejectedEdits(peer, "drop");
    },
  },
};
