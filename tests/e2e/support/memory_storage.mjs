// A Storage as a program may write one.
import assert from "node:assert/strict";

/** By default, it takes only URLs. The methods in `failing` throw. */
export function memoryStorage(urls = /:\/\//) {
  const [records, failing] = [new Map(), new Set()];
  const enter = (method, url) => {
    if (failing.has(method)) throw new DOMException("", "QuotaExceededError");
    if (url !== undefined) assert.match(url, urls);
  };
  return {
    records,
    failing,
    keys: async () => (enter("keys"), [...records.values()].map(({ url, key }) => [url, key])),
    read: async (url) => (enter("read", url), new Map([...records.values()].filter((one) => one.url === url).map(({ key, value }) => [key, value]))),
    async write(changes) {
      for (const change of changes) {
        enter("write", change.url);
        records[change.value ? "set" : "delete"](`${change.url} ${change.key}`, change);
      }
    },
    lock: async (url) => (enter("lock", url), () => {}),
    close: async () => {},
  };
}
