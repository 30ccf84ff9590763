// Tracks the components that use each object. It stays open until the last one unmounts, with the paths that they all select.
import type { DataObject } from "../data_object.js";
import { logError } from "../error.js";
import type { SynclineError } from "../error.js";
import { isTransient, RETRY_PAUSE } from "../requests.js";
import type { Only } from "../selection.js";
import type { OpenOptions, Syncer } from "../syncer.js";

/** The result of `useObject`. Both fields are null while the object is opening. */
export interface ObjectState<T extends object> {
  /** The object. It stays readable after it has ended. */
  object: DataObject<T> | null;
  /** Why the object could not be opened, or why it ended. */
  error: SynclineError | null;
}

export const OPENING: ObjectState<never> = { object: null, error: null };

/** One component's use of an object. */
export interface User {
  /** How to create the object, or undefined if it must exist. */
  readonly creation: OpenOptions<object> | undefined;
  readonly only: Only;
  state: ObjectState<object>;
  changed(): void;
}

const leases = new WeakMap<Syncer, Map<string, Lease>>();

/** One object and its users. */
export class Lease {
  private object: DataObject<object> | null = null;
  /** The paths that `object` has. */
  private held: Only = null;
  /** The last call of the syncer, unless it has failed. */
  private request: { only: Only; creates: boolean } | null = null;
  private readonly users = new Set<User>();
  private retry: ReturnType<typeof setTimeout> | undefined;
  private unwatch = (): void => {};
  private isDue = false;

  private constructor(
    private readonly syncer: Syncer,
    private readonly url: string,
  ) {}

  /** The state that a component which mounts now begins with. An earlier failure is not its own. */
  static stateFor(syncer: Syncer, url: string, only: Only): ObjectState<object> {
    const lease = leases.get(syncer)?.get(url);
    return lease?.object && !lease.object.ended && covers(lease.held, only) ? { object: lease.object, error: null } : OPENING;
  }

  /** Adds a user, and returns the function that removes it. */
  static acquire(syncer: Syncer, url: string, user: User): () => void {
    const lease = leases.get(syncer)?.get(url) ?? new Lease(syncer, url);
    leases.set(syncer, (leases.get(syncer) ?? new Map<string, Lease>()).set(url, lease));
    lease.users.add(user);
    update(user, Lease.stateFor(syncer, url, user.only));
    lease.settleSoon();
    return () => {
      lease.users.delete(user);
      lease.settleSoon();
    };
  }

  /** StrictMode and route changes mount the next user in the same turn. */
  private settleSoon(): void {
    if (this.isDue) return;
    this.isDue = true;
    queueMicrotask(() => {
      this.isDue = false;
      const { request, users } = this;
      if (users.size === 0) return this.release();
      const waiting = [...users].filter(({ state }) => state === OPENING);
      const isAsked = request && JSON.stringify(request.only) === JSON.stringify(this.selection) && (request.creates || !waiting.some(({ creation }) => creation));
      if (request ? !isAsked : waiting.length > 0) void this.open();
    });
  }

  private get selection(): Only {
    const all = [...this.users].map(({ only }) => only);
    return all.includes(null) ? null : [...new Set(all.flat() as string[])].sort();
  }

  private async open(): Promise<void> {
    const { syncer, url, selection: only } = this;
    // A component that has seen the object end does not create it again.
    const creation = [...this.users].find((user) => user.creation && !user.state.object)?.creation;
    const request = (this.request = { only, creates: creation !== undefined });
    clearTimeout(this.retry);
    // What this call no longer selects goes before its answer comes.
    if (only) this.held = this.held?.filter((path) => only.includes(path)) ?? only;
    try {
      const object = await (creation ? syncer.open<object>(url, { ...creation, only }) : syncer.subscribe<object>(url, { only }));
      if (this.request !== request) return;
      this.unwatch();
      this.unwatch = object.on("ended", (error) => this.failed(error));
      [this.object, this.held] = [object, only];
      for (const user of [...this.users]) if (covers(only, user.only)) update(user, { object, error: null });
      if (object.ended) this.failed(object.ended);
    } catch (thrown) {
      if (this.request !== request) return;
      const error = thrown as SynclineError;
      if (isTransient(error) && syncer.state !== "closed") this.retry = setTimeout(() => void this.open(), RETRY_PAUSE);
      this.failed(error);
    }
  }

  private failed(error: SynclineError): void {
    this.request = null;
    for (const user of [...this.users]) {
      const { object } = user.state;
      update(user, { object, error: object ? object.ended : error });
    }
  }

  private release(): void {
    leases.get(this.syncer)!.delete(this.url);
    this.request = null;
    clearTimeout(this.retry);
    this.unwatch();
    void this.unsubscribe();
  }

  /** Waits for the hub without a timeout, because an unmount must not drop offline edits. */
  private async unsubscribe(): Promise<void> {
    const { syncer, url, object } = this;
    while (object && !object.ended && object.pending > 0) await object.flush().catch(() => {});
    if (leases.get(syncer)!.has(url) || object?.ended) return;
    await syncer.unsubscribe(url).catch((error: SynclineError) => error.reason === "unavailable" || logError(error));
  }
}

function covers(held: Only, wanted: Only): boolean {
  return held === null || (wanted !== null && wanted.every((path) => held.includes(path)));
}

function update(user: User, state: ObjectState<object>): void {
  if (state.object === user.state.object && state.error === user.state.error) return;
  user.state = state;
  user.changed();
}
