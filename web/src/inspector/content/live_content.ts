// A subscribed object as the inspector uses it: its document, its recent changes, and edits that
// wait for the hub's verdict.
import { Remote } from "@syncline/client";
import type { DataObject, DataObjectEvents, SynclineError } from "@syncline/client";
import type * as Y from "yjs";
import { ChangeLog } from "./change_log";
import { describeTransaction } from "./changes";
import type { Description } from "./changes";

export class LiveContent {
  readonly log = new ChangeLog();
  private readonly events = new EventTarget();
  /** The last local transaction. It enters the log once the hub has accepted it. */
  private unconfirmed: Description | null = null;

  constructor(
    readonly object: DataObject,
    private readonly identity: string,
    private readonly signal: AbortSignal,
  ) {
    this.watch(object.doc);
    this.on("rebuilt", (doc) => (this.watch(doc), this.notify()), signal);
  }

  get doc(): Y.Doc {
    return this.object.doc;
  }

  on<N extends keyof DataObjectEvents>(
    name: N,
    listener: (event: DataObjectEvents[N]) => void,
    signal: AbortSignal,
  ): void {
    signal.addEventListener("abort", this.object.on(name, listener));
  }

  /** Calls `listener` when the content or the log has changed. */
  onChange(listener: () => void, signal: AbortSignal): void {
    this.events.addEventListener("change", listener, { signal });
  }

  /** Runs `write` as one transaction. Resolves once it is stored; throws the reason if it is rejected. */
  async edit(write: (doc: Y.Doc) => void): Promise<void> {
    let rejection: SynclineError | undefined;
    const off = this.object.on("rejected", ({ error }) => (rejection = error));
    try {
      this.unconfirmed = null;
      this.object.transact(() => write(this.doc));
      const description = this.unconfirmed;
      await this.object.flush();
      if (rejection) throw rejection;
      if (description) this.log.add(description, this.identity);
    } finally {
      off();
      this.notify();
    }
  }

  private watch(doc: Y.Doc): void {
    const afterTransaction = (transaction: Y.Transaction): void => {
      // Yjs would now delete redundant formats of a text. Looking at an object must not write to it.
      transaction._needFormattingCleanup = false;
      if (transaction.changed.size === 0) return;
      const description = describeTransaction(transaction);
      if (transaction.origin instanceof Remote) this.log.add(description, transaction.origin.by);
      else this.unconfirmed = description;
      this.notify();
    };
    doc.on("afterTransaction", afterTransaction);
    this.signal.addEventListener("abort", () => doc.off("afterTransaction", afterTransaction));
  }

  private notify(): void {
    this.events.dispatchEvent(new Event("change"));
  }
}
