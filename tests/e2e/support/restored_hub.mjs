// A hub that restarts at the same address, and users whose tabs share a storage.
import { join } from "node:path";
import { fileStorage } from "@syncline/client/file-storage";
import { until } from "../../support/until.mjs";
import { offlineSyncer } from "./js_support.mjs";
import { startHub, syncer, temporaryDirectory } from "./support.mjs";

export const id = (name) => `hyperty://example.org/${name}`;

/** Starts a hub. It and all its clients end with the test `t`. */
export async function startSite(t) {
  let hub = await startHub();
  const [syncers, folder, storages] = [[], temporaryDirectory(), {}];
  const track = (made) => (syncers.push(made), made);
  t.after(async () => {
    await Promise.all(syncers.map((each) => each.close()));
    await hub.stop();
  });
  return {
    data: hub.data,
    env: hub.env,

    /** Resolves to a new, connected tab of this user. `offline`: it has no network until `connect`. */
    async tab(name, { offline = false, stored = true } = {}) {
      storages[name] ??= fileStorage(join(folder, `${name}.db`));
      const tab = track(offlineSyncer(hub, name, stored ? storages[name] : undefined));
      // Otherwise a rejection would fail the flush of `connect`.
      if (!stored) tab.on("rejected", () => {});
      if (!offline) await connect(tab);
      return tab;
    },

    /** Resolves to what `request` makes of a new syncer of this user, which has no copies. */
    async ask(name, request) {
      const asking = syncer(hub, name);
      return request(asking).finally(() => asking.close());
    },

    /** Takes all tabs offline, and runs `meanwhile` while the hub is stopped. `data`: its new directory. */
    async restart(meanwhile, data = hub.data) {
      for (const tab of syncers) if (tab.state === "connected") await tab.goOffline();
      await hub.stop();
      await meanwhile?.();
      hub = await startHub({ data, port: hub.port });
    },
  };
}

/** Connects a tab, whether or not it can send its edits then. */
export async function connect(tab) {
  await tab.goOnline().catch((error) => {
    if (error.reason !== "awaits_owner") throw error;
  });
}

/** Resolves when the copy waits with this code. */
export const waits = (object, code) =>
  until(() => object.waiting?.code === code, `a copy that waits with ${code}`);

/** Resolves when the copy no longer waits, and the hub has its edits. */
export async function continues(object) {
  await until(() => !object.waiting, "the end of the wait");
  await object.flush();
}
