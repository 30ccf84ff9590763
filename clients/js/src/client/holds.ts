// The counted uses of a copy: `hold`, the components of the bindings, and `change`.
import { objectUrl } from "../base/address.js";
import { logError, malformed, refuseUnknown, SynclineError } from "../base/error.js";
import { pooled } from "../base/pool.js";
import { selectionOf } from "../protocol/selection.js";
import { creationOf, initialState } from "../document/creation.js";
import type { CreateOptions, Initial } from "../document/creation.js";
import { withTypedForms } from "../document/json.js";
import type { Store } from "../storage/store.js";
import type { Content, DataObject } from "./data_object.js";
import type { Session } from "./session.js";
import type { Subscriptions } from "./subscriptions.js";

/** The options of `Syncer.open`. All but `only` apply only if the call creates the object. */
export interface OpenOptions<T extends object = Content> extends CreateOptions {
  /** The content of a new object; `{}` by default. */
  initial?: Initial<T>;
  /** As for `subscribe`. */
  only?: readonly string[] | null | undefined;
}

export interface HoldOptions {
  /** The paths that this holder needs; by default all. The copy has those of all its users. */
  only?: readonly string[] | null | undefined;
}

/** The result of `Syncer.hold`. */
export interface Hold<T extends object = Content> {
  readonly object: DataObject<T>;
  /** Ends this hold. The last one closes the copy as `unsubscribe` does, unless it is subscribed. A second call does nothing. */
  readonly release: () => Promise<void>;
}

/** Edits one object for `Syncer.change`. It must not be async. */
export type ChangeFunction<T extends object = Content> = (value: T, object: DataObject<T>) => void;

/** An object that `Syncer.change` has left as it was. */
export interface ChangeFailure {
  /** As it was given. */
  url: string;
  /** What the function has thrown, or why the object could not be opened. */
  error: unknown;
}

export class Holds {
  constructor(
    private readonly session: Session,
    private readonly copies: Subscriptions,
    private readonly store: Store | null,
    private readonly typedForms: boolean,
  ) {}

  /** As `Syncer.open`, on behalf of `user`. */
  async open(url: string, options: OpenOptions<object>, user?: object): Promise<DataObject> {
    url = objectUrl(url);
    const { initial = {}, only = null, ...settings } = options;
    const state = withTypedForms(this.typedForms, () => initialState(url, initial));
    const creation = creationOf(state, settings, true);
    return this.copies.open(url, { creation, patient: false, only: selectionOf(only), user });
  }

  /** As `Syncer.subscribe`, on behalf of `user`. A second call changes that user's paths. */
  async use(url: string, { only = null, ...rest }: HoldOptions, user: object): Promise<DataObject> {
    refuseUnknown(rest);
    url = objectUrl(url);
    return this.copies.open(url, { creation: null, patient: false, only: selectionOf(only), user });
  }

  async hold(url: string, options: HoldOptions): Promise<Hold> {
    const user = {};
    return { object: await this.use(url, options, user), release: () => this.release(url, user) };
  }

  async release(url: string, user: object): Promise<void> {
    await this.copies.get(objectUrl(url))?.release(user);
  }

  /** As `release`, but it first waits for the hub without a timeout, so that no edit is dropped. It never fails. */
  async releaseWhenSent(
    url: string,
    user: object,
    object: DataObject<object> | null,
  ): Promise<void> {
    while (object && !object.ended && object.pending > 0)
      await (object.waiting
        ? Promise.race([object.once("waiting"), object.once("ended")])
        : object.flushEdits().catch(() => {}));
    await this.release(url, user).catch(logFailure);
  }

  async change(urls: string | readonly string[], edit: ChangeFunction): Promise<ChangeFailure[]> {
    if (typeof edit !== "function" || !(typeof urls === "string" || Array.isArray(urls)))
      throw malformed("change() takes a URL or a list of URLs, and a function");
    const user = {};
    const given: string[] = [urls].flat();
    const [objects, errors] = [new Map<string, DataObject>(), new Map<string, unknown>()];
    await pooled(new Set(given), (url) =>
      this.load(url, user).then(
        (object) => objects.set(url, object),
        (error: unknown) => errors.set(url, error),
      ),
    );
    const changed = new Set<DataObject>();
    for (const url of given) {
      const object = objects.get(url);
      if (!object || changed.has(object)) continue;
      changed.add(object);
      try {
        object.transact(() => requireNoPromise(edit(object.value, object)));
      } catch (error) {
        errors.set(url, error);
      }
    }
    try {
      await this.store?.save();
    } finally {
      for (const object of changed)
        void this.releaseWhenSent(object.url, user, object.replica.journal ? null : object);
    }
    if (typeof urls === "string" && errors.size > 0) throw errors.get(urls);
    return [...new Set(given)].flatMap((url) =>
      errors.has(url) ? { url, error: errors.get(url) } : [],
    );
  }

  /** Unlike `use`, it does not wait for a connection. */
  private async load(url: string, user: object): Promise<DataObject> {
    const opening = this.use(url, {}, user);
    opening.catch(() => {});
    const copy = this.copies.get(objectUrl(url));
    const offline = copy?.needsHub.then(() => this.session.offline(opening));
    await Promise.race([opening, offline ?? opening]);
    if (!copy || copy.object.ended) return opening;
    // A partial copy stays so until the hub has sent the rest.
    if (copy.handedOut && !(await opening).replica.selection.held) return opening;
    await copy.release(user);
    throw new SynclineError(
      503,
      "unavailable",
      `the device lacks all or part of ${url}, and the hub is out of reach`,
    );
  }
}

function requireNoPromise(result: unknown): void {
  if (!(result instanceof Promise)) return;
  throw malformed("the function of change() must not be async: it runs as one transaction");
}

export function logFailure(error: SynclineError): void {
  if (error.reason !== "unavailable") logError(error);
}
