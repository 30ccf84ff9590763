// What it costs that a transaction can roll back, and what a rollback costs.
import { Author, openSyncline } from "./clients.js";
import { unique } from "./edits.js";
import { expect } from "./host.js";
import type { Cost } from "./host.js";
import type { Job } from "./jobs.js";

/** Edition 1 differs from these options only in the rollback. */
const STRICT = { strictLists: true, strictDefaults: true, strictResume: true };
const FAILURE = new Error("rolled back");

interface Load {
  records: number;
  transactions: number;
  /** The fields that each transaction writes. */
  writes: number;
}

/** All transactions run in one task. The time leaves out the wait for the hub, which is equal on both sides. */
async function side(hub: string, { records, transactions, writes }: Load, edition: number, throws = false): Promise<() => Promise<Cost>> {
  const bob = await Author.create(hub, { tasks: records });
  const ann = await openSyncline(bob, undefined, { ...STRICT, edition });
  const { object } = ann;
  const { tasks } = object.value;
  let [next, title] = [0, ""];
  const body = (): void => {
    for (let n = 0; n < writes; ++n) tasks[(next = (next + 1) % records)].title = title = `Edit ${unique()}`;
    if (throws) throw FAILURE;
  };
  return async () => {
    const cost = await bob.measure({ ...ann, settle: async () => {} }, async () => {
      for (let n = 0; n < transactions; ++n) {
        try {
          object.transact(body);
        } catch (error) {
          if (error !== FAILURE) throw error;
        }
      }
    });
    await ann.settle();
    expect("whether the last write has stayed", tasks[next].title === title, !throws);
    return cost;
  };
}

/** One write that is rolled back. */
export const rollingBack = (hub: string, records: number): Promise<() => Promise<Cost>> => side(hub, { records, transactions: 1, writes: 1 }, 1, true);

export function rollbackJobs(hub: string, records: number): Record<string, Job> {
  const shown = (count: number, noun: string): string => `${count.toLocaleString("en")} ${noun}${count === 1 ? "" : "s"}`;
  const ready = (load: Load): Job => ({
    title: `edition 1: ${shown(load.transactions, "transaction")} of ${shown(load.writes, "write")} among ${shown(load.records, "record")}`,
    against: "no rollback",
    target: 1.2,
    sides: async () => [await side(hub, load, 1), await side(hub, load, 0)],
  });
  return {
    "rollback-tiny-small": ready({ records: 10, transactions: 2000, writes: 1 }),
    "rollback-tiny-large": ready({ records, transactions: 2000, writes: 1 }),
    "rollback-bulk-small": ready({ records: 10, transactions: 5, writes: 4000 }),
    "rollback-bulk-large": ready({ records, transactions: 5, writes: 4000 }),
  };
}
