// Measures what conditional writes cost a hub, and prints a table. README.md has the method.
import assert from "node:assert/strict";
import type { EditOp } from "@syncline/client";
import { Hub, identityOf } from "../lib/hub.js";
import { parseOptions, SYNCLINE } from "../lib/options.js";
import { targetTable } from "../lib/table.js";

const JOBS = [4000, 40_000];
const EDITS = 500;
const CLIENTS = 50;
const UPDATES = 10;

const given = parseOptions({ rounds: 5, syncline: SYNCLINE });
const report = targetTable();

async function measureCost(hub: Hub, writer: "owner" | "member"): Promise<void> {
  const rules = [
    { effect: "allow", actions: ["read", "subscribe", "write", "administer"], who: "*" },
    { effect: "deny", actions: ["read", "write"], who: identityOf("member"), path: "/jobs/*/secret" },
  ];
  for (const count of JOBS) {
    const jobs = Array.from({ length: count }, (_, id) => ({ id, turn: 0, secret: `job ${id}` }));
    await hub.rest("owner", "POST", "", { url: `queue${count}`, data: { jobs }, access: { version: 2, rules } });
  }
  const client = hub.connect(writer);
  const turns = new Map<string, number>();
  let edits = 0;
  const edit = (count: number, isConditional: boolean): Promise<unknown> => {
    const pointer = `/jobs/${(++edits * 7919) % count}/turn`;
    const turn = turns.get(count + pointer) ?? 0;
    turns.set(count + pointer, turn + 1);
    const test: EditOp[] = isConditional ? [{ op: "test", pointer, value: turn }] : [];
    return client.edit(`queue${count}`, [...test, { op: "set", pointer, value: turn + 1 }]);
  };
  const [plain, small, large] = await hub.costsOf(given.rounds, EDITS, [() => edit(JOBS[0], false), () => edit(JOBS[0], true), () => edit(JOBS[1], true)]);
  const by = writer === "owner" ? "by the owner" : "with a hidden member";
  report(`a conditional write ${by}`, `${(small / plain).toFixed(2)}× a plain edit's ${plain.toFixed(0)} µs`, "at most 1.5×", small <= 1.5 * plain);
  report("the same in an object ten times the size", `${(large / small).toFixed(2)}×`, "at most 2×", large <= 2 * small);
}

async function measureContention(hub: Hub): Promise<void> {
  await hub.rest("owner", "POST", "", { url: "desk", access: "open" });
  const desks = await Promise.all(Array.from({ length: CLIENTS }, (_, index) => hub.connect(`clerk${index}`).subscribe("desk")));
  const tickets = new Set<number>();
  let attempts = 0;
  const next = (last = 0): number => {
    attempts++;
    return last + 1;
  };
  const start = performance.now();
  const outcomes = await Promise.allSettled(
    desks.map(async (desk) => {
      for (let done = 0; done < UPDATES; done++) tickets.add(await desk.update("/next", next));
    }),
  );
  const finished = outcomes.filter(({ status }) => status === "fulfilled").length;
  assert.equal(Math.max(...tickets), tickets.size);
  const result = `${finished} finish in ${((performance.now() - start) / 1000).toFixed(1)} s, with ${(attempts / tickets.size).toFixed(1)} attempts per update`;
  report(`${CLIENTS} clients update one value ${UPDATES} times each`, result, "all finish", finished === CLIENTS);
}

for (const writer of ["owner", "member"] as const) await Hub.run([given.syncline], (hub) => measureCost(hub, writer));
await Hub.run([given.syncline], measureContention);
