// What groups as members cost: a write, and a user's list of boards.
import assert from "node:assert/strict";
import { createHmac, randomBytes, randomUUID } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { Hub, identityOf } from "../lib/hub.js";
import { withFolder } from "../lib/hub_process.js";
import { median } from "../lib/median.mjs";
import type { Report } from "../lib/table.js";

const COUNTS = [10_000, 100_000];
const WRITE_COST_MAX = 1.2;
const LIST_COST_MAX = 1.5;
const SECRET = randomBytes(32);

/** As an identity provider names them. */
const newGroups = (count: number): string[] => Array.from({ length: count }, () => randomUUID());

function tokenOf(name: string, groups: string[] = []): string {
  const claims = {
    sub: identityOf(name),
    exp: Math.floor(Date.now() / 1000) + 7200,
    syncline: { grants: [{ object: "**", role: "writer" }], groups },
  };
  const text = [{ alg: "HS256" }, claims]
    .map((part) => Buffer.from(JSON.stringify(part)).toString("base64url"))
    .join(".");
  return `${text}.${createHmac("sha256", SECRET).update(text).digest("base64url")}`;
}

function withTokenHub(syncline: string, body: (hub: Hub) => Promise<void>): Promise<string> {
  return withFolder((folder) => {
    const key = join(folder, "key.json");
    writeFileSync(key, JSON.stringify({ kty: "oct", k: SECRET.toString("base64url") }));
    return Hub.run([syncline], body, ["--auth", key]);
  });
}

async function measureWrites(hub: Hub, rounds: number, report: Report): Promise<void> {
  const owner = hub.connect("owner", tokenOf("owner"));
  const own = newGroups(200);
  const members = {
    named: [identityOf("ann")],
    teams: [...newGroups(50), ...own.slice(-50)].map((group) => `group:${group}`),
  };
  for (const [url, all] of Object.entries(members)) {
    await owner.create(url, { n: 0 }, { access: "members" });
    for (const member of all) await owner.setMember(url, member, member === all.at(-1) ? "editor" : "viewer");
    await owner.unsubscribe(url);
  }
  const boards = [
    await hub.connect("ann", tokenOf("ann")).subscribe("named"),
    await hub.connect("bob", tokenOf("bob", own)).subscribe("teams"),
  ];
  const [named, teams] = await hub.costsOf(5 * rounds, 1000, boards.map((board) => (n) => {
    board.data.set("n", n);
    return board.flush();
  }));
  report("a write with 100 groups, by a user with 200", `${(teams / named).toFixed(2)}× the ${named.toFixed(0)} µs of a named member`, `at most ${WRITE_COST_MAX}×`, teams <= WRITE_COST_MAX * named);
}

/** Each board is shared with one group. The first ones are those of `own`. */
async function fill(hub: Hub, count: number, own: string[]): Promise<void> {
  const owner = hub.connect("owner", tokenOf("owner"));
  let next = 0;
  const createSome = async (): Promise<void> => {
    while (next < count) {
      const [url, n] = [`boards/${randomUUID()}`, next++];
      await owner.create(url, { title: "Plan" }, { access: "members" });
      await owner.setMember(url, `group:${own[n] ?? `team${n % 1000}`}`, "viewer");
      await owner.unsubscribe(url);
    }
  };
  await Promise.all(Array.from({ length: 100 }, createSome));
}

async function measureLists(hubs: Hub[], rounds: number, report: Report): Promise<void> {
  const own = newGroups(20);
  await Promise.all(hubs.map((hub, i) => fill(hub, COUNTS[i], own)));
  const readers = hubs.map((hub) => hub.connect("ann", tokenOf("ann", own)));
  const costs = hubs.map((): number[] => []);
  // The first round of each hub builds its index.
  for (let round = 0; round < 3 * rounds; round++) {
    for (const [i, hub] of hubs.entries()) {
      const [cost] = await hub.costsOf(1, 50, [async () => {
        const list = await readers[i].watchList("boards/*", { only: ["/title"] });
        assert.equal(list.entries.length, own.length);
        list.close();
      }]);
      costs[i].push(cost);
    }
  }
  const [few, many] = costs.map(median);
  report("the boards of a user with 20 groups among 100,000", `${(many / few).toFixed(2)}× the ${(few / 1000).toFixed(2)} ms among 10,000`, `at most ${LIST_COST_MAX}×`, many <= LIST_COST_MAX * few);
}

export async function measureGroups(syncline: string, rounds: number, report: Report): Promise<void> {
  await withTokenHub(syncline, (hub) => measureWrites(hub, rounds, report));
  await withTokenHub(syncline, async (few) => {
    await withTokenHub(syncline, (many) => measureLists([few, many], rounds, report));
  });
}
