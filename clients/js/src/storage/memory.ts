// A storage that lasts as long as its JavaScript object, for tests.
import { Locks } from "./locks.js";
import type { Storage } from "./storage.js";

export function memoryStorage(): Storage {
  const objects = new Map<string, Map<string, Uint8Array>>();
  const locks = new Locks();
  return {
    keys: async () =>
      [...objects].flatMap(([url, records]) =>
        Array.from(records.keys(), (key): [string, string] => [url, key]),
      ),
    read: async (url) => new Map(objects.get(url)),
    async write(changes) {
      for (const { url, key, value } of changes) {
        const records = objects.get(url) ?? new Map<string, Uint8Array>();
        objects.set(url, records);
        if (value) records.set(key, value);
        else records.delete(key);
      }
    },
    lock: (url) => locks.acquire(url),
    close: async () => {},
  };
}
