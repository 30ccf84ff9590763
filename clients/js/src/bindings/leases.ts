// Counts the components that use each object, so that it stays open until the last one unmounts.
import type { DataObject } from "../data_object.js";
import { logError } from "../error.js";
import type { SynclineError } from "../error.js";
import { isTransient, RETRY_PAUSE } from "../requests.js";
import type { OpenOptions, Syncer } from "../syncer.js";

/** The result of `useObject`. Both fields are null while the object is opening. */
export interface ObjectState<T extends object> {
  /** The object. It stays readable after it has ended. */
  object: DataObject<T> | null;
  /** Why the object could not be opened, or why it ended. */
  error: SynclineError | null;
}

export const OPENING: ObjectState<never> = { object: null, error: null };

const leases = new WeakMap<Syncer, Map<string, Lease>>();

/** One object and its users. */
export class Lease {
  state: ObjectState<object> = OPENING;
  private readonly users = new Set<() => void>();
  private retry: ReturnType<typeof setTimeout> | undefined;
  private unwatch = (): void => {};
  private released = false;

  private constructor(
    private readonly syncer: Syncer,
    private readonly url: string,
    private readonly options: OpenOptions<object> | undefined,
  ) {
    void this.open();
  }

  static find(syncer: Syncer, url: string): Lease | undefined {
    return leases.get(syncer)?.get(url);
  }

  /** Adds a user, which `changed` notifies of each new state. Returns the function that removes it. */
  static acquire(syncer: Syncer, url: string, options: OpenOptions<object> | undefined, changed: () => void): () => void {
    const lease = Lease.find(syncer, url) ?? new Lease(syncer, url, options);
    leases.set(syncer, (leases.get(syncer) ?? new Map<string, Lease>()).set(url, lease));
    lease.users.add(changed);
    return () => {
      lease.users.delete(changed);
      // StrictMode and route changes mount the next user in the same turn.
      queueMicrotask(() => lease.releaseIfUnused());
    };
  }

  private async open(): Promise<void> {
    const { syncer, url, options } = this;
    try {
      const object = await (options ? syncer.open<object>(url, options) : syncer.subscribe<object>(url));
      if (this.released) return;
      this.unwatch = object.on("ended", (error) => this.update({ object, error }));
      this.update({ object, error: object.ended });
    } catch (thrown) {
      if (this.released) return;
      const error = thrown as SynclineError;
      if (isTransient(error) && syncer.state !== "closed") this.retry = setTimeout(() => void this.open(), RETRY_PAUSE);
      this.update({ object: null, error });
    }
  }

  private update(state: ObjectState<object>): void {
    this.state = state;
    for (const changed of [...this.users]) changed();
  }

  private releaseIfUnused(): void {
    if (this.users.size > 0 || this.released) return;
    this.released = true;
    leases.get(this.syncer)!.delete(this.url);
    clearTimeout(this.retry);
    this.unwatch();
    void this.unsubscribe();
  }

  /** Waits for the hub without a timeout, because an unmount must not drop offline edits. */
  private async unsubscribe(): Promise<void> {
    const { syncer, url } = this;
    const { object } = this.state;
    while (object && !object.ended && object.pending > 0) await object.flush().catch(() => {});
    if (Lease.find(syncer, url) || object?.ended) return;
    await syncer.unsubscribe(url).catch((error: SynclineError) => error.reason === "unavailable" || logError(error));
  }
}
