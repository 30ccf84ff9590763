// Sends the creations that have waited for a connection in the order in which they were made. The hub dates them as they arrive.
import { pooled } from "../base/pool.js";
import { CREATION, decodeRecord } from "../base/records.js";
import { atMost } from "../protocol/requests.js";
import type { Creation } from "../document/creation.js";
import type { Store } from "../storage/store.js";
import type { Session } from "./session.js";

/** The steps of one creation: it may be sent; it was sent; the hub has answered. */
export type CreationStep = "allowed" | "sent" | "answered";

/** @shortKeys */
interface Creators {
  /** The creations of the open copies, by URL. */
  unsentCreations(): Map<string, Creation>;
  /** Opens the copy if it is closed, and resolves when the hub has all of it. */
  sendCopy(url: string): Promise<void>;
}

class Steps {
  private readonly all = new Map<string, [Promise<void>, () => void]>();

  of(url: string, step: CreationStep): [reached: Promise<void>, reach: () => void] {
    let reach!: () => void;
    const key = `${step} ${url}`;
    if (!this.all.has(key)) this.all.set(key, [new Promise((resolve) => (reach = resolve)), reach]);
    return this.all.get(key)!;
  }
}

export class CreationOrder {
  private lastTime = 0;
  /** Set while earlier creations are being sent on this connection. */
  private backlog: { steps: Steps; ended: Promise<void> } | null = null;

  constructor(
    private readonly session: Session,
    private readonly store: Store | null,
    private readonly copies: Creators,
  ) {}

  /** The time of a new creation, by the device's clock. Each is later than the one before. */
  nextTime(): number {
    return (this.lastTime = Math.max(Date.now(), this.lastTime + 1));
  }

  /** Without a storage, the creations wait in order as requests. */
  connected(): void {
    const { store } = this;
    if (!store || !(store.unsent.loading ?? this.storedUrls(store).length)) return;
    const steps = new Steps();
    const ended = this.session.offline(this.sendAll(store, steps)).then(() => {
      if (this.backlog?.steps === steps) this.backlog = null;
    });
    this.backlog = { steps, ended };
  }

  /** Resolves when the creation of `url` may be sent, or the connection has ended. Null if it need not wait. */
  turnOf(url: string): Promise<void> | null {
    const { backlog } = this;
    return backlog && Promise.race([backlog.steps.of(url, "allowed")[0], backlog.ended]);
  }

  note(url: string, step: CreationStep): void {
    this.backlog?.steps.of(url, step)[1]();
  }

  private storedUrls({ unsent }: Store): string[] {
    return unsent.known.filter((url) => unsent.keysOf(url).includes(CREATION));
  }

  private async sendAll(store: Store, steps: Steps): Promise<void> {
    await store.unsent.loading;
    const creations = this.copies.unsentCreations();
    await pooled(this.storedUrls(store), async (url) => {
      const record = !creations.has(url) && (await store.readOne(url, CREATION).catch(() => null));
      if (record) creations.set(url, decodeRecord(record));
    });
    let previous = Promise.resolve();
    const inOrder = [...creations].sort(([, a], [, b]) => (a.time ?? 0) - (b.time ?? 0));
    await pooled(inOrder, async ([url]) => {
      if (this.backlog?.steps !== steps) return;
      const ends = [this.copies.sendCopy(url).catch(() => {}), steps.of(url, "answered")[0]];
      const waitFor = (...more: Promise<void>[]): Promise<void> =>
        atMost(this.session.requests.timeout, Promise.race([...ends, ...more]));
      await (previous = previous.then(() => {
        steps.of(url, "allowed")[1]();
        return waitFor(steps.of(url, "sent")[0]);
      }));
      await waitFor();
    });
  }
}
