// The part of workspace.ts and device.ts that runs in Chromium.
import { indexedDbStorage, Syncer } from "@syncline/client";
import type { DataObject, LiveList, SyncerOptions, WatchListOptions } from "@syncline/client";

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
let typed: DataObject<{ title: string }>;

const resultOf = <T>(request: IDBRequest<T>): Promise<T> => new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));

/** Runs one transaction on a database that has each issue as a plain record. */
async function withPlain(mode: IDBTransactionMode, work: (issues: IDBObjectStore) => unknown): Promise<void> {
  const opening = indexedDB.open("plain");
  opening.onupgradeneeded = () => opening.result.createObjectStore("issues");
  const database = await resultOf(opening);
  const transaction = database.transaction("issues", mode, { durability: "strict" });
  await Promise.all([work(transaction.objectStore("issues")), new Promise((resolve) => (transaction.oncomplete = resolve))]);
  database.close();
}

const firstUrls = (count: number): string[] => Array.from({ length: count }, (_, number) => `yjs://local/issues/${number}`);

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

  /** Resolves to the number of matches. */
  async query(options: WatchListOptions): Promise<number | null> {
    const page = await syncer.watchList("issues/*", { only: ONLY, order: ["-/hall"], limit: 50, count: true, ...options });
    const { total, complete } = page;
    page.close();
    if (!complete) throw new Error("the kept list does not cover the query");
    return total;
  },

  /** Each filter matches a tenth of the issues. */
  async filter(times: number, count: number): Promise<void> {
    for (let at = 0; at < times; at++) await steps.query({ where: { "/hall": { between: [(at * count) / 20, (at * count) / 20 + count / 10] } } });
  },

  async search(times: number): Promise<void> {
    for (let at = 0; at < times; at++) await steps.query({ search: `roof ${at + 10}` });
  },

  async change(count: number): Promise<void> {
    const status = crypto.randomUUID();
    const [failure] = await syncer.change<{ status: string }>(firstUrls(count), (issue) => void (issue.status = status));
    if (failure) throw failure.error;
  },

  async prepareTyping(limit: number): Promise<void> {
    list = await syncer.watchList("issues/*", { only: ONLY, limit });
    list.on("diff", () => {});
    typed = (await syncer.hold<{ title: string }>("issues/0")).object;
  },

  async type(count: number): Promise<void> {
    for (let at = 0; at < count; at++) {
      const shown = list.once("changed");
      typed.value.title = `Title ${at}`;
      await shown;
      await syncer.save();
    }
  },

  async storePlain(): Promise<void> {
    const text = "Water drips. ".repeat(30);
    await withPlain("readwrite", (issues) => list.entries.forEach(({ url, value }, hall) => issues.put({ ...value, hall, text }, url)));
  },

  getAllPlain: (): Promise<void> => withPlain("readonly", (issues) => resultOf(issues.getAll())),

  changePlain: (count: number): Promise<void> =>
    withPlain("readwrite", (issues) => Promise.all(firstUrls(count).map(async (url) => issues.put({ ...(await resultOf(issues.get(url))), status: "done" }, url)))),

  signOut: (): Promise<void> => syncer.signOut(),
  wipe: (): Promise<void> => syncer.wipe(),
  close: (): Promise<void> => syncer.close(),
};

Object.assign(globalThis, { steps });
