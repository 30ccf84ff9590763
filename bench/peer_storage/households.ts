// What a household of 200 albums costs, against 200 separate objects with the same members.
import assert from "node:assert/strict";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Syncer } from "@syncline/client";
import { WebSocket } from "ws";
import { withFolder } from "../lib/hub_process.js";
import { cpuMicrosecondsOf } from "../lib/measure.js";
import { median } from "../lib/median.mjs";
import { Peer } from "../lib/peer.js";
import type { Report } from "../lib/table.js";

const ALBUMS = 200;
/** Longer than the announcements that follow a change. */
const SETTLE_MS = 2500;

type Costs = Record<"sharing" | "bytes" | "kick", number>;

/** A peer with a local client. */
class Device {
  readonly syncer: Syncer;
  readonly identity: string;

  constructor(readonly peer: Peer) {
    this.identity = peer.status().identity;
    this.syncer = new Syncer({ url: `ws://${peer.endpoint}`, identity: this.identity, WebSocket });
  }

  command(method: string, parameters: Record<string, string | boolean | object>): Promise<unknown> {
    return this.syncer.execute("peer://local/commands", method, parameters as never);
  }
}

const forEach = <T>(all: T[], work: (one: T) => Promise<unknown>): Promise<unknown> => Promise.all(all.map(work));

/** Returns the seconds of CPU that all peers spend on `work`. */
async function cpuOf(peers: Peer[], work: () => Promise<unknown>): Promise<number> {
  const used = (): number => peers.reduce((sum, { pid }) => sum + cpuMicrosecondsOf(pid), 0);
  const before = used();
  await work();
  await sleep(SETTLE_MS);
  return (used() - before) / 1e6;
}

/** Ann makes the albums, and both writers edit each. Then she kicks the phone. */
async function play([ann, bob, phone]: Device[], peers: Peer[], isHousehold: boolean): Promise<Costs> {
  const found = async (parameters: object): Promise<{ url: string; code: string }> => (await ann.command("found", { ...parameters })) as never;
  const home = await found({ path: "home", ...(isHousehold && { household: true }) });
  const paths = Array.from({ length: ALBUMS }, (_, n) => `/album${n}`);
  const albums = paths.map((path) => home.url + path);
  const shared = isHousehold ? [home.url] : albums;
  const data = { title: "An album" };
  const sharing = await cpuOf(peers, async () => {
    if (!isHousehold) await forEach(paths, (path) => found({ path: `home${path}`, code: home.code, data }));
    for (const { identity } of [bob, phone]) await forEach(shared, (url) => ann.command("invite", { url, identity, role: "writer" }));
    if (isHousehold) await forEach(albums, (url) => ann.syncer.create(url, data));
    await forEach(shared, (url) => ann.command("wait", { url }));
    for (const writer of [bob, phone]) {
      await forEach(albums, async (url) => void (await writer.syncer.subscribe(url)).data.set(writer.identity, "seen"));
      await writer.syncer.flush();
      await forEach(shared, (url) => writer.command("wait", { url }));
    }
  });
  const bytes = peers.flatMap((peer) => peer.status().objects).reduce((sum, object) => sum + object.bytes, 0);
  await phone.syncer.close();
  await phone.peer.stop();
  const kick = await cpuOf(peers.filter((peer) => peer !== phone.peer), async () => {
    await forEach(shared, (url) => ann.syncer.kick(url, phone.identity));
    await forEach(shared, (url) => ann.command("wait", { url }));
  });
  for (const url of albums) {
    assert.equal(Object.keys((await bob.syncer.read(url)) as object).length, 3);
    assert.equal((await bob.syncer.members(url)).members.length, 2);
  }
  return { sharing, bytes, kick };
}

function measure(syncline: string, isHousehold: boolean): Promise<Costs> {
  return withFolder(async (folder) => {
    const relay = await Peer.start(syncline, join(folder, "relay"), ["--relay"]);
    const members = await Promise.all(["ann", "bob", "phone"].map((name) => Peer.start(syncline, join(folder, name), ["--connect", relay.status().address])));
    const devices = members.map((peer) => new Device(peer));
    try {
      return await play(devices, [relay, ...members], isHousehold);
    } finally {
      await forEach(devices, ({ syncer }) => syncer.close());
      await forEach([relay, ...members], (peer) => peer.stop());
    }
  });
}

export async function measureHouseholds(syncline: string, rounds: number, report: Report): Promise<void> {
  const sides: Costs[][] = [[], []];
  for (let round = 0; round <= rounds; round++) for (const side of [0, 1]) sides[side].push(await measure(syncline, side === 0));
  const compare = (job: string, cost: keyof Costs, unit: string, most: number): void => {
    const [own, base] = sides.map((all) => median(all.slice(1).map((costs) => costs[cost])));
    report(job, `${(own / base).toFixed(2)}× the ${base.toPrecision(3)} ${unit}`, `at most ${most}×`, own <= most * base);
  };
  compare(`the CPU time to share and edit ${ALBUMS} albums in a household`, "sharing", "s of separate objects", 1.3);
  compare("their stored bytes", "bytes", "of separate objects", 1.3);
  compare("the CPU time of one kick", "kick", `s of ${ALBUMS} kicks`, 0.5);
}
