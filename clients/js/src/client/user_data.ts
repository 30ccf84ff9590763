// The part of a storage that belongs to a syncer's user: opens it, and wipes it.
import { Emitter } from "../base/emitter.js";
import { invalidOption, SynclineError } from "../base/error.js";
import type { Losses } from "../storage/losses.js";
import { StorageFailure, Store } from "../storage/store.js";
import { UserStorage } from "../storage/users.js";
import { Watchdog } from "../storage/watchdog.js";
import { loginOf } from "./login.js";
import type { Session } from "./session.js";
import type { Settings } from "./syncer_options.js";

/** The events of `UserHandlers`; the storage answers again; the page may be closing. */
type UserDataEvents = Record<"cleared" | "wiped" | "signedIn" | "unblocked" | "hidden", null>;

export class UserData extends Emitter<UserDataEvents> {
  readonly watchdog: Watchdog;
  /** Both are null without a storage. */
  readonly part: UserStorage | null = null;
  readonly store: Store | null = null;

  constructor(session: Session, settings: Settings, failed: (error: SynclineError) => void) {
    super();
    const { storage, timeout } = settings;
    const emit = (name: keyof UserDataEvents) => () => void this.emit(name, null);
    this.watchdog = new Watchdog(storage!, timeout, {
      isConnected: () => session.state() === "connected",
      blocked: failed,
      unblocked: emit("unblocked"),
    });
    if (storage === undefined || storage?.unavailable) return;
    if (typeof this.watchdog.storage?.write !== "function")
      throw invalidOption("storage", "indexedDbStorage(name) or fileStorage(path)");
    this.part = new UserStorage(this.watchdog.storage, loginOf(settings, session), {
      cleared: emit("cleared"),
      wiped: emit("wiped"),
      signedIn: emit("signedIn"),
    });
    this.store = new Store(this.part, this.watchdog, failed, emit("hidden"));
  }

  /** What a wipe would lose of the stored work. */
  async losses(timeout: number): Promise<Losses> {
    const { part, store, watchdog } = this;
    if (!part) return { unsent: [], rejected: [] };
    await watchdog.awaitOtherTabs(timeout);
    await store!.save().catch(() => {}); // the store reports that itself
    return watchdog.required(() => part.losses()).catch(throwStorageError);
  }

  /** `check` may throw to keep the storage as it is. REQUIRES: the store is closed. */
  async wipe(check?: (losses: Losses) => void): Promise<void> {
    let [isCancelled, isDeleting] = [false, false];
    const wiping = Promise.resolve(this.part?.wipe(() => (isDeleting = !isCancelled), check));
    await this.watchdog
      .required(() => wiping)
      .catch((error: unknown) => {
        isCancelled = true;
        // A deletion that has begun cannot be taken back, so only its own result counts.
        return isDeleting ? wiping : Promise.reject(error);
      })
      .catch(throwStorageError);
  }
}

function throwStorageError(error: unknown): never {
  throw error instanceof SynclineError ? error : new StorageFailure(error);
}
