// The loss of Eve's device, which has made the object with `found`, and the recovery from it.
import { forgetSince } from "./events.mjs";

export async function loseAndRecover(run, chance) {
  const hasRelay = Boolean(run.peer("relay"));
  await run.quota?.makeRoom();
  // Without a relay, Eve meets one writer alone. A reader's confirmation would promise nothing.
  const network = hasRelay ? 0 : "eve's";
  if (!hasRelay) await run.bringOnline(chance.pick(["ann", "bob"]), network);
  const eve = await run.bringOnline("eve", network);
  async function work() {
    await run.edit(eve, chance);
    await run.files.step(eve, chance);
  }
  await work();
  await run.files.upload(eve, chance.from(1, run.quota ? 3000 : 600_000));
  run.script.push({ event: "wait", by: eve.name });
  await eve.command("wait", { url: run.membersUrl, timeout: 60 });
  for (const operation of run.operations) operation.isConfirmed ||= operation.peer === eve && !operation.isForgotten;

  if (chance.chance(0.5)) run.move(eve, eve.name);
  await work();
  run.script.push({ event: "lose the device", by: eve.name });
  await run.remove(eve);
  forgetSince(run, eve, 0);

  // `recover` fails if a connection stalls, as it does across networks.
  if (!hasRelay) for (const peer of run.members) await run.bringOnline(peer.name, 0, { writes: false });
  const name = chance.pick(["ann", "bob", "fay", "fay"]);
  if (name === "fay") await run.add(name, run.peer(hasRelay ? "relay" : "bob"));
  const peer = await run.bringOnline(name, 0, { writes: false });
  const owner = run.peer("bob");
  run.script.push({ event: "recover, and name as owner", by: name, argument: owner.name });
  const roles = await peer.command("recover", { url: run.membersUrl, code: run.code, remove: [eve.identity], owners: [owner.identity] });
  if (roles[eve.identity] || roles[owner.identity] !== "owner") throw new Error(`recover has returned ${JSON.stringify(roles)}`);
  owner.wasOwner = true;
  peer.wasOwner ||= name === "fay";
  await run.sync();
}
