// Tracks the components that use each object. It has the paths that they all select, and stays open until their
// grace periods have ended (docs/internals/decisions/0117-components-and-servers.md).
import { closedError, undisturbed } from "../base/error.js";
import type { SynclineError } from "../base/error.js";
import { isTransient, RETRY_PAUSE } from "../protocol/requests.js";
import { PATHS_MAX } from "../protocol/selection.js";
import type { Only } from "../protocol/selection.js";
import type { DataObject } from "../client/data_object.js";
import { logFailure } from "../client/holds.js";
import type { OpenOptions } from "../client/holds.js";
import type { Syncer } from "../client/syncer.js";
import { afterGrace, isInUse } from "./grace.js";
import { whenShared } from "./sharing.js";

/** The result of `useObject`. Both fields are null while the object is opening. */
export interface ObjectState<T extends object> {
  /** The object. It stays readable after it has ended. After a wipe it is null. */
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
  readonly gracePeriod: number;
  /** Whether `only` stays selected for the grace period. */
  readonly keepsPaths: boolean;
  /** Whether the component's effects are running. */
  isShown: boolean;
  /** Whether it is known to be mounted, even if it is hidden. */
  isKept: boolean;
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
  /** The grace periods of users that have left, with the paths that they keep. Those with equal options share one. */
  private readonly leaving = new Map<string, { only: Only; cancel(): void }>();
  private retry: ReturnType<typeof setTimeout> | undefined;
  private unwatch = (): void => {};
  private stopWaiting = (): void => {};
  private isDue = false;
  /** Whether a user was shown since this client's presence last ended. */
  private isPresent = false;

  private constructor(
    private readonly syncer: Syncer,
    private readonly url: string,
  ) {
    syncer.shown.add(this);
  }

  /** The state that a component which mounts now begins with. An earlier failure is not its own. */
  static stateFor(syncer: Syncer, url: string, only: Only): ObjectState<object> {
    const lease = leases.get(syncer)?.get(url);
    return lease?.object && !lease.object.ended && covers(lease.held, only)
      ? { object: lease.object, error: null }
      : OPENING;
  }

  /** Whether a component or a grace period holds an object of `syncer`. */
  static holdsAny(syncer: Syncer): boolean {
    return Boolean(leases.get(syncer)?.size);
  }

  /** Adds a user, and returns the function that removes it. */
  static acquire(syncer: Syncer, url: string, user: User): () => void {
    const lease = leases.get(syncer)?.get(url) ?? new Lease(syncer, url);
    leases.set(syncer, (leases.get(syncer) ?? new Map<string, Lease>()).set(url, lease));
    const isCurrent = lease.users.has(user) && user.state.object;
    user.isShown = lease.isPresent = true;
    lease.add(user);
    if (!isCurrent) update(user, Lease.stateFor(syncer, url, user.only));
    return () => {
      user.isShown = false;
      lease.remove(user);
    };
  }

  /** Lets a user keep its object while it is hidden, until the returned function is called. This opens nothing. */
  static keep(syncer: Syncer, url: string, user: User): () => void {
    const { object } = Lease.stateFor(syncer, url, user.only);
    user.isKept = true;
    if (object && object === user.state.object) leases.get(syncer)!.get(url)!.add(user);
    return () => {
      user.isKept = false;
      leases.get(syncer)?.get(url)?.remove(user);
    };
  }

  /** Takes the object from its users, after the syncer's data was wiped. */
  wiped(): void {
    for (const user of [...this.users]) update(user, { object: null, error: closedError() });
  }

  private add(user: User): void {
    const subscription = this.syncer.subscriptions.get(this.url);
    if (subscription) subscription.onNeeded = null;
    this.users.add(user);
    this.settleSoon();
  }

  private remove(user: User): void {
    const { gracePeriod, keepsPaths } = user;
    const only = keepsPaths ? user.only : [];
    const { object } = user.state;
    this.settleSoon();
    if (user.isShown || user.isKept || !this.users.delete(user) || !object || object.ended) return;
    const key = JSON.stringify([only, gracePeriod]);
    const expired = (): void => {
      this.leaving.delete(key);
      this.settleSoon();
    };
    this.leaving.get(key)?.cancel();
    this.leaving.set(key, {
      only,
      cancel: afterGrace(gracePeriod, () => isInUse(this.syncer, object), expired),
    });
  }

  /** StrictMode and route changes mount the next user in the same turn. */
  private settleSoon(): void {
    if (this.isDue) return;
    this.isDue = true;
    queueMicrotask(() => {
      this.isDue = false;
      if (leases.get(this.syncer)!.get(this.url) === this) this.settle();
    });
  }

  private settle(): void {
    const { object, request } = this;
    const users = [...this.users];
    if (object && this.isPresent && !users.some(({ isShown }) => isShown)) {
      this.isPresent = false;
      endPresence(object);
    }
    if (users.length === 0) return this.leaving.size > 0 ? this.linger() : this.end();
    const waiting = users.filter(({ state }) => state === OPENING);
    const isAsked =
      request &&
      JSON.stringify(request.only) === JSON.stringify(this.selection) &&
      (request.creates || !waiting.some(({ creation }) => creation));
    if (request ? !isAsked : waiting.length > 0) void this.open();
  }

  /** The grace period ends when the program needs the URL for another copy. */
  private linger(): void {
    const subscription = this.syncer.subscriptions.get(this.url);
    if (!subscription) return;
    subscription.onNeeded = () => {
      this.release();
      subscription.release(this).catch(logFailure);
    };
  }

  private get selection(): Only {
    const all = union([...this.users, ...this.leaving.values()]);
    return all && all.length > PATHS_MAX ? union([...this.users]) : all;
  }

  /** A component that has seen the object end does not create it again. */
  private get creation(): OpenOptions<object> | undefined {
    return [...this.users].find((user) => user.creation && !user.state.object)?.creation;
  }

  private async open(): Promise<void> {
    const { syncer, url, creation, selection: only } = this;
    const request = (this.request = { only, creates: creation !== undefined });
    clearTimeout(this.retry);
    this.stopWaiting();
    // What this call no longer selects goes before its answer comes.
    if (only) this.held = this.held?.filter((path) => only.includes(path)) ?? only;
    try {
      const object = await (creation
        ? syncer.holds.open(url, { ...creation, only }, this)
        : syncer.holds.use(url, { only }, this));
      if (leases.get(syncer)!.get(url) !== this)
        return void syncer.holds.releaseWhenSent(url, this, object);
      if (this.request !== request) return;
      this.unwatch();
      this.unwatch = object.on("ended", (error) => this.failed(error));
      [this.object, this.held] = [object, only];
      for (const user of [...this.users])
        if (covers(only, user.only)) update(user, { object, error: null });
      if (object.ended) this.failed(object.ended);
    } catch (thrown) {
      if (this.request !== request) return;
      const error = thrown as SynclineError;
      if (isTransient(error) && syncer.state !== "closed")
        this.retry = setTimeout(() => this.users.size > 0 && void this.open(), RETRY_PAUSE);
      this.failed(error);
    }
  }

  private failed(error: SynclineError): void {
    this.request = null;
    this.stopWaiting();
    // The hub answers 404 for an object that no grant of the token covers.
    if (error.code === 404 || (error.code === 403 && error.reason !== "upgrade_required"))
      this.stopWaiting = whenShared(
        this.syncer,
        this.url,
        () => this.users.size > 0 && void this.open(),
        { polls: error.code === 403, creates: this.creation !== undefined },
      );
    if (this.object?.ended) this.endGracePeriods();
    if (this.users.size === 0) this.settleSoon();
    for (const user of [...this.users]) {
      const { object } = user.state;
      update(user, { object, error: object ? object.ended : error });
    }
  }

  private endGracePeriods(): void {
    for (const { cancel } of this.leaving.values()) cancel();
    this.leaving.clear();
  }

  private release(): void {
    const subscription = this.syncer.subscriptions.get(this.url);
    if (subscription) subscription.onNeeded = null;
    leases.get(this.syncer)!.delete(this.url);
    this.request = null;
    clearTimeout(this.retry);
    this.stopWaiting();
    this.unwatch();
    this.endGracePeriods();
  }

  /** An unmount must not drop offline edits. */
  private end(): void {
    this.release();
    void this.syncer.holds.releaseWhenSent(this.url, this, this.object);
  }
}

/** Other clients see this one leave. The local state becomes that of a new copy, since y-protocols sets no field in a null state. */
function endPresence({ awareness, ended }: DataObject<object>): void {
  if (ended) return;
  undisturbed(() => awareness.setLocalState(null));
  awareness.states.set(awareness.clientID, {});
}

function union(users: Pick<User, "only">[]): Only {
  const all = users.map(({ only }) => only);
  return all.includes(null) ? null : [...new Set(all.flat() as string[])].sort();
}

function covers(held: Only, wanted: Only): boolean {
  return held === null || (wanted !== null && wanted.every((path) => held.includes(path)));
}

function update(user: User, state: ObjectState<object>): void {
  if (state.object === user.state.object && state.error === user.state.error) return;
  user.state = state;
  user.changed();
}
