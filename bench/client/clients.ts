// The users of an object: Bob creates it and makes the remote edits. Ann is measured, with Syncline or plain Yjs.
import { indexedDbStorage, Syncer } from "@syncline/client";
import type { CreateOptions, DataObject, SyncerOptions, WebSocketConstructor } from "@syncline/client";
import { IndexeddbPersistence } from "y-indexeddb";
import { WebsocketProvider } from "y-websocket";
import * as Y from "yjs";
import { board, unique, viewEdits, yjsEdits } from "./edits.js";
import type { Board, Edits, Sizes } from "./edits.js";
import { expect, inTurns, measure, until } from "./host.js";
import type { Cost } from "./host.js";
import { Link } from "./link.js";

export const ANN = "hyperty://bench/ann";

export interface Client {
  readonly link: Link;
  readonly edits: Edits;
  data(): Y.Map<unknown>;
  /** Waits until the storage, and the hub if it is connected, have all edits. y-websocket has no acknowledgement. */
  settle(): Promise<void>;
  leave(): Promise<void>;
  comeBack(): Promise<void>;
  close(): Promise<void>;
}

export interface SynclineClient extends Client {
  readonly syncer: Syncer;
  readonly object: DataObject<Board>;
}

const closers: (() => Promise<unknown>)[] = [];

/** Closes every client that was opened since the last call. */
export async function closeAll(): Promise<void> {
  for (const close of closers.splice(0).reverse()) await close();
}

/** `close` runs once, at the latest in `closeAll`. */
export function onClose(close: () => unknown): () => Promise<void> {
  const closer = async (): Promise<void> => {
    if (closers.includes(closer)) closers.splice(closers.indexOf(closer), 1);
    await close();
  };
  closers.push(closer);
  return closer;
}

export function connect(hub: string, link: Link, database?: string, identity = ANN, options: Partial<SyncerOptions> = {}): Syncer {
  return new Syncer({ ...options, url: hub, identity, WebSocket: link.Socket as WebSocketConstructor, timeout: 300_000, storage: database ? indexedDbStorage(database) : undefined });
}

export class Author {
  readonly edits: Edits;

  private constructor(
    readonly hub: string,
    readonly name: string,
    readonly sizes: Sizes,
    readonly syncer: Syncer,
    readonly object: DataObject<Board>,
    private readonly link: Link,
  ) {
    this.edits = yjsEdits(object.doc, sizes);
  }

  static async create(hub: string, sizes: Sizes, options?: CreateOptions): Promise<Author> {
    const [name, link] = [`board${unique()}`, new Link()];
    const syncer = connect(hub, link, undefined, "hyperty://bench/bob");
    onClose(() => syncer.close());
    return new Author(hub, name, sizes, syncer, await syncer.create<Board>(name, board(sizes), { access: "open", ...options }), link);
  }

  /** Makes each of `count` edits an update of its own. The last one is marked for `reaches`. */
  write(count: number, edit: (index: number) => void): Promise<void> {
    return inTurns(count, (index) => {
      edit(index);
      if (index === count - 1) this.object.data.set("bob", unique());
      return this.object.flush();
    });
  }

  /** Waits until `ann` has what `write` has made. */
  reaches(ann: Client): Promise<void> {
    return arrival("bob", this.object.data, ann.data());
  }

  /** Measures Ann's work while Bob receives nothing. Then checks that both have the same records. */
  async measure(ann: Client, work: () => Promise<unknown>): Promise<Cost> {
    this.link.hold();
    const cost = await measure(() => work().then(() => ann.settle()));
    await this.link.release();
    if (!ann.link.isDown) await this.meet(ann);
    return cost;
  }

  /** Waits until Bob has Ann's edits. */
  async meet(ann: Client): Promise<void> {
    // The origin keeps this out of Ann's undo history.
    ann.data().doc!.transact(() => ann.data().set("ann", unique()), this);
    await arrival("ann", ann.data(), this.object.data);
    await ann.settle();
    const length = (data: Y.Map<unknown>): number => (data.get("tasks") as Y.Array<unknown>).length;
    expect("Ann's records", length(ann.data()), length(this.object.data));
  }
}

function arrival(key: string, from: Y.Map<unknown>, to: Y.Map<unknown>): Promise<void> {
  return new Promise((resolve) => {
    const check = (): void => {
      if (to.get(key) !== from.get(key)) return;
      to.unobserve(check);
      resolve();
    };
    to.observe(check);
    check();
  });
}

export async function openSyncline({ hub, name, sizes }: Author, database?: string, options?: Partial<SyncerOptions>): Promise<SynclineClient> {
  const link = new Link();
  const syncer = connect(hub, link, database, ANN, options);
  const object = await syncer.subscribe<Board>(name);
  return {
    link,
    syncer,
    object,
    edits: viewEdits(object, sizes),
    data: () => object.data,
    async settle() {
      if (!link.isDown) await object.flush();
      if (database) await syncer.save();
    },
    leave() {
      link.cut();
      return until("the disconnection", () => syncer.state !== "connected");
    },
    async comeBack() {
      link.isDown = false;
      syncer.reconnect();
    },
    close: onClose(() => syncer.close()),
  };
}

/** Returns a function that waits for the newest transaction of `database`. y-indexeddb has none. */
function lastTransaction(database: IDBDatabase): () => Promise<unknown> | undefined {
  const begin = database.transaction.bind(database);
  let completed: Promise<unknown> | undefined;
  database.transaction = (...given: Parameters<typeof begin>) => {
    const transaction = begin(...given);
    completed = new Promise((resolve) => (transaction.oncomplete = resolve));
    return transaction;
  };
  return () => completed;
}

export async function openYjs({ hub, name, sizes }: Author, database?: string): Promise<Client> {
  const [link, doc] = [new Link(), new Y.Doc()];
  const stored = database ? lastTransaction((await new IndexeddbPersistence(database, doc).whenSynced).db!) : undefined;
  const provider = new WebsocketProvider(`${hub}/y`, name, doc, { WebSocketPolyfill: link.Socket });
  const synced = (): Promise<void> => new Promise((resolve) => provider.once("sync", () => resolve()));
  await synced();
  // A reconnection, unlike `connect`, does not send the whole state to the other tabs. They still get each update.
  provider.disableBc = true;
  return {
    link,
    edits: yjsEdits(doc, sizes),
    data: () => doc.getMap("data"),
    settle: async () => void (await stored?.()),
    leave() {
      provider.shouldConnect = false;
      link.cut();
      return until("the disconnection", () => provider.ws === null);
    },
    comeBack() {
      link.isDown = false;
      provider.connect();
      return synced();
    },
    close: onClose(() => [provider, doc].forEach((each) => each.destroy())),
  };
}
