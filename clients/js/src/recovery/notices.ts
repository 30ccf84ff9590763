// The `refused` events of an object that wait until its document no longer has their edits.
import type * as Y from "yjs";
import type { SynclineError } from "../error.js";
import type { Refusal } from "../events.js";
import type { RejectedEdits } from "./rejected.js";
import { writesOf } from "./writes.js";
import type { Write } from "./writes.js";

export type Notice = Omit<Refusal, "doc">;

const LOGGED_PATHS_MAX = 8;

function pointerOf({ root, path }: Write): string {
  const pointer = path.map((step) => `/${String(step).replaceAll("~", "~0").replaceAll("/", "~1")}`).join("");
  return root === "data" || root === "" ? pointer : `${root}:${pointer}`;
}

export class Notices {
  private waiting: Notice[] = [];

  constructor(
    readonly url: string,
    private readonly kept: RejectedEdits,
  ) {}

  /** Whether the document is being replaced by another object at the same URL. */
  get replacing(): boolean {
    return this.waiting.some(({ error }) => error.reason === "recreated" || error.reason === "exists");
  }

  /** Keeps `writes` for the program, and queues their event. */
  add(error: SynclineError, paths: string[], writes: Write[]): void {
    this.waiting.push({ error, paths, edit: this.kept.add(this.url, error, writes) });
  }

  /** As `add`, but does nothing if there are no writes. */
  addLost(error: SynclineError, writes: Write[]): void {
    if (writes.length > 0) this.add(error, [], writes);
  }

  /** As `add`, for an update that `doc` has applied. */
  addUpdate(error: SynclineError, paths: string[], update: Uint8Array, doc: Y.Doc): void {
    this.add(error, paths, writesOf(update, doc));
  }

  /** Queues the events for the edits that other tabs have kept as rejected. */
  addFromOtherTabs(): void {
    for (const edit of this.kept.takeNews(this.url)) this.waiting.push({ error: edit.error, paths: [], edit });
  }

  /** Logs a notice that no listener has received. */
  warn({ error, paths, edit }: Notice): void {
    const all = new Set(paths.length > 0 ? paths : edit?.writes.map(pointerOf));
    const where = all.size > 0 ? ` at ${[...all].slice(0, LOGGED_PATHS_MAX).map((path) => JSON.stringify(path)).join(", ")}` : "";
    console.warn(`syncline: an edit of ${this.url}${where} was rejected (${error.code} ${error.reason}): ${error.message}`);
  }

  take(): Notice[] {
    return this.waiting.splice(0);
  }
}
