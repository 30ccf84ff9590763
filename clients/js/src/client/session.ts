// A syncer's connection, its requests and its user, as all its parts see them.
import { Emitter } from "../base/emitter.js";
import type { SynclineError } from "../base/error.js";
import { WeakList } from "../base/weak_list.js";
import type { Connection, ConnectionState } from "../protocol/connection.js";
import { after, Requests } from "../protocol/requests.js";

/** Milliseconds that a connection attempt, or its token, may delay an object that the storage could open. */
export const CONNECT_WAIT = 3000;

/** The objects, lists and bindings that hold a user's data, even after they were closed. A wipe empties them. */
export type Shown = WeakList<{ wiped(): void }>;

export class Session extends Emitter<{ state: null }> {
  readonly requests: Requests;
  readonly shown: Shown = new WeakList();
  /** Why the last connection or attempt has ended. Null while connected. */
  failure: SynclineError | null = null;

  constructor(
    readonly link: Connection,
    public identity: string,
    timeout: number,
  ) {
    super();
    this.requests = new Requests(link, timeout);
  }

  state(): ConnectionState {
    return this.link.state;
  }

  stateChanged(): void {
    this.emit("state", null);
  }

  /** Resolves when the hub cannot be reached, or when `until` settles. */
  offline(until: Promise<unknown>): Promise<void> {
    return new Promise((resolve) => {
      const finish = (): void => {
        off();
        clearTimeout(timer);
        resolve();
      };
      const check = (): unknown =>
        this.state() === "connected" || this.state() === "connecting" || finish();
      const off = this.on("state", check);
      const timer = after(CONNECT_WAIT, () => this.state() === "connected" || finish());
      until.then(finish, finish);
      check();
    });
  }

  /** Resolves when the current connection attempt has ended or is late. */
  async attempted(): Promise<ConnectionState> {
    await this.offline(this.state() === "connecting" ? this.once("state") : Promise.resolve());
    return this.state();
  }
}
