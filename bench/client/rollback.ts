// What a rollback costs.
import { Author, openSyncline } from "./clients.js";
import { unique } from "./edits.js";
import { expect } from "./host.js";
import type { Cost } from "./host.js";

const FAILURE = new Error("rolled back");

/** One write that is rolled back. The time leaves out the wait for the hub. */
export async function rollingBack(hub: string, records: number): Promise<() => Promise<Cost>> {
  const bob = await Author.create(hub, { tasks: records });
  const ann = await openSyncline(bob);
  const { object } = ann;
  const { tasks } = object.value;
  let [next, title] = [0, ""];
  const body = (): void => {
    tasks[(next = (next + 1) % records)].title = title = `Edit ${unique()}`;
    throw FAILURE;
  };
  return async () => {
    const cost = await bob.measure({ ...ann, settle: async () => {} }, async () => {
      try {
        object.transact(body);
      } catch (error) {
        if (error !== FAILURE) throw error;
      }
    });
    await ann.settle();
    expect("whether the write has stayed", tasks[next].title === title, false);
    return cost;
  };
}
