// One user's five boards among few and among many private boards of other users.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { Hub, identityOf } from "../lib/hub.js";
import { median } from "../lib/median.mjs";
import type { Report } from "../lib/table.js";

const COUNTS = [1000, 10_000];
const OWN = 5;
const REPEATS = 50;

const BY_ROLE = { version: 2, rules: [{ effect: "allow", actions: ["read", "subscribe"], who: ["owner", "member:viewer"] }, { effect: "allow", actions: ["write", "administer"], who: "owner" }] };

/** Each creates a board, and shares it with `guest`. */
const KINDS = {
  "private ones": (hub: Hub, owner: string, url: string, guest?: string): Promise<void> =>
    hub.rest(owner, "POST", "", { url, data: { title: "Plan" }, access: "private", invite: guest ? [identityOf(guest)] : [] }),
  async "with `member:` rules"(hub: Hub, owner: string, url: string, guest = `guest-of-${owner}`): Promise<void> {
    await hub.rest(owner, "POST", "", { url, data: { title: "Plan" }, access: BY_ROLE });
    await hub.rest(owner, "PUT", `/${encodeURIComponent(url)}/members/${encodeURIComponent(identityOf(guest))}`, { role: "viewer" });
  },
};
type Kind = keyof typeof KINDS;

async function fill(hub: Hub, kind: Kind, count: number): Promise<void> {
  const create = (owner: string, guest?: string): Promise<void> => KINDS[kind](hub, owner, `boards/${randomUUID()}`, guest);
  let next = 0;
  const createOthers = async (): Promise<void> => {
    while (next < count) await create(`user${Math.floor(next++ / OWN)}`);
  };
  await Promise.all(Array.from({ length: 50 }, createOthers));
  for (let i = 0; i < OWN; i++) await (i % 2 ? create("bob", "ann") : create("ann"));
}

async function measure(hubs: Hub[], kind: Kind, rounds: number, report: Report): Promise<void> {
  const readers = hubs.map((hub) => hub.connect("ann"));
  const costs = hubs.map((): number[] => []);
  // The first round builds the index.
  for (let round = 0; round <= 3 * rounds; round++) {
    for (const [i, hub] of hubs.entries()) {
      const before = hub.cpuMicroseconds();
      for (let repeat = 0; repeat < REPEATS; repeat++) {
        const list = await readers[i].watchList("boards/*", { only: ["/title"] });
        assert.equal(list.entries.length, OWN);
        list.close();
      }
      if (round > 0) costs[i].push((hub.cpuMicroseconds() - before) / REPEATS);
    }
  }
  const [few, many] = costs.map(median);
  report(`a user's ${OWN} boards among 10,000 ${kind}`, `${(many / few).toFixed(2)}× the ${(few / 1000).toFixed(2)} ms among 1,000`, "at most 2×", many <= 2 * few);
}

export async function measureSidebar(syncline: string, rounds: number, report: Report): Promise<void> {
  for (const kind of Object.keys(KINDS) as Kind[]) {
    await Hub.run([syncline], async (few) => {
      await Hub.run([syncline], async (many) => {
        await Promise.all([fill(few, kind, COUNTS[0]), fill(many, kind, COUNTS[1])]);
        await measure([few, many], kind, rounds, report);
      });
    });
  }
}
