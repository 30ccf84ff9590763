// The part of workspace.ts that runs in Chromium.
import { indexedDbStorage, Syncer } from "@syncline/client";
import type { LiveList, SyncerOptions } from "@syncline/client";

const ONLY = ["/title", "/status"];
const AT_ONCE = 16;

/** A socket that fails to connect. */
class NoNetwork {
  onclose?: (event: { code: number }) => void;
  constructor() {
    setTimeout(() => this.onclose?.({ code: 1006 }));
  }
  close(): void {}
}

let syncer: Syncer;
let list: LiveList;

export const steps = {
  async start(url: string, isOnline: boolean): Promise<void> {
    const network = isOnline ? {} : { WebSocket: NoNetwork as unknown as SyncerOptions["WebSocket"] };
    syncer = new Syncer({ url, identity: "hyperty://bench/ann", storage: indexedDbStorage("bench"), ...network });
    while (!syncer.syncStatus) await syncer.once("syncStatus");
  },

  async list(limit: number): Promise<number> {
    list = await syncer.watchList("issues/*", { only: ONLY, limit });
    while (!list.confirmed) await list.once("changed");
    await syncer.save();
    return list.entries.length;
  },

  async keep(): Promise<number> {
    list = await syncer.watchList("issues/*", { only: ONLY, keep: true });
    while (!list.confirmed || list.kept < list.entries.length) await list.once("changed");
    await syncer.save();
    return list.kept;
  },

  /** What a program does without `keep`. It stores the same copies. */
  async subscribeToEach(limit: number): Promise<number> {
    await steps.list(limit);
    const urls = list.entries.map(({ url }) => url);
    const work = async (): Promise<void> => {
      for (let url; (url = urls.pop()); await syncer.unsubscribe(url)) await syncer.subscribe(url);
    };
    await Promise.all(Array.from({ length: AT_ONCE }, work));
    await syncer.save();
    return (await syncer.objects()).length;
  },

  async attach(count: number, bytes: number): Promise<void> {
    const issue = await syncer.subscribe("issues/0");
    for (let number = 0; number < count; number++) await issue.attach(new Uint8Array(bytes).fill(number));
  },

  async open(): Promise<number> {
    await syncer.subscribe("issues/0");
    return syncer.syncStatus!.unsent;
  },

  signOut: (): Promise<void> => syncer.signOut(),
  wipe: (): Promise<void> => syncer.wipe(),
  close: (): Promise<void> => syncer.close(),
};

Object.assign(globalThis, { steps });
