// An edit and `flush()` beside many stored objects that are closed and have no edits.
import { indexedDbStorage, Syncer } from "@syncline/client";
import type { Storage } from "@syncline/client";
import { ANN, onClose } from "./clients.js";
import { unique } from "./edits.js";
import { expect, host, inTurns, measure } from "./host.js";
import type { Cost } from "./host.js";
import type { Job } from "./jobs.js";

const OBJECTS = 1000;
const EDITS = 200;
const CREATED_AT_ONCE = 50;

async function flushing(hub: string, storage: Storage, objects: number): Promise<() => Promise<Cost>> {
  const start = (): Syncer => new Syncer({ url: hub, identity: ANN, storage, timeout: 300_000 });
  const earlier = start();
  await earlier.ping();
  const store = async (): Promise<void> => earlier.unsubscribe((await earlier.create(`report${unique()}`, { title: "Bridge" })).url);
  for (let done = 0; done < objects; done += CREATED_AT_ONCE) await Promise.all(Array.from({ length: CREATED_AT_ONCE }, store));
  await earlier.close();

  const syncer = start();
  onClose(() => syncer.close());
  expect("stored objects", (await syncer.objects()).length, objects);
  const { value } = await syncer.create(`report${unique()}`, { count: 0 });
  const edit = (): Promise<void> => {
    value.count = unique();
    return syncer.flush();
  };
  return () => measure(() => inTurns(EDITS, edit).then(() => syncer.save()));
}

export function storedJobs(hub: string): Record<string, Job> {
  const job = (kind: string, storage: (name: string) => Storage): Job => ({
    title: `${EDITS} times an edit and \`flush()\`, with ${OBJECTS.toLocaleString("en")} objects in ${kind}`,
    against: "none",
    target: 1.3,
    sides: async () => [await flushing(hub, storage(`many${unique()}`), OBJECTS), await flushing(hub, storage(`none${unique()}`), 0)],
  });
  const { fileStorage } = host;
  return { "stored-indexeddb": job("IndexedDB", indexedDbStorage), ...(fileStorage && { "stored-file": job("a file", fileStorage) }) };
}
