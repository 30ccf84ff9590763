// The `rejected` events of an object that wait until its document no longer has their edits.
import type * as Y from "yjs";
import { SynclineError } from "../base/error.js";
import { stateOf } from "../document/incarnation.js";
import { hashOf } from "../document/version.js";
import type { Rejection } from "./events.js";
import { movedMeanwhile } from "./overtaken.js";
import type { ContestedRemovals } from "./overtaken_removals.js";
import type { RejectedEdits } from "./rejected.js";
import { describe, describeContent } from "./resume/describe.js";
import type { Kept } from "./resume/describe.js";
import type { History } from "./resume/timeline.js";
import { writesOf } from "./writes.js";
import type { TracedWrite } from "./writes.js";

export type Notice = Omit<Rejection, "doc">;

const LOGGED_PATHS_MAX = 8;

function pointerOf({ root, path }: TracedWrite): string {
  const pointer = path
    .map((step) => `/${String(step).replaceAll("~", "~0").replaceAll("/", "~1")}`)
    .join("");
  return root === "data" || root === "" ? pointer : `${root}:${pointer}`;
}

export class Notices {
  private waiting: Notice[] = [];
  /** The error of a lost copy that was another tab's. It does not affect this tab's document. */
  private ofOtherTab: SynclineError | null = null;

  constructor(
    readonly url: string,
    private readonly kept: RejectedEdits,
    private readonly history: () => History,
    /** Returns those writes that no earlier report has listed. */
    private readonly admit: (writes: TracedWrite[]) => TracedWrite[],
  ) {}

  /** Whether the document is being replaced by another object at the same URL. */
  get replacing(): boolean {
    return this.waiting.some(
      ({ error }) =>
        error !== this.ofOtherTab && ["recreated", "exists", "lost"].includes(error.reason),
    );
  }

  /** Keeps `writes` for the program, and queues their event. */
  add(error: SynclineError, paths: string[], writes: TracedWrite[]): void {
    this.addAll([{ error, paths, writes }]);
  }

  /** As `add`, for the edits of one document in their order. `rebuilt` is as in `History`. */
  addAll(
    all: {
      error: SynclineError;
      paths: string[];
      writes: TracedWrite[];
      id?: string | undefined;
    }[],
    rebuilt?: Y.Doc,
  ): void {
    const reports = all.map((report) => ({ ...report, writes: this.admit(report.writes) }));
    const parts = describe(reports, () => ({ ...this.history(), rebuilt }));
    reports.forEach(({ error, paths, writes, id }, at) => {
      if (writes.length === 0 && all[at]!.writes.some((write) => write.origin?.source.gone))
        return this.addFromOtherTabs();
      // A report must not keep the old document alive.
      for (const write of writes) delete write.origin;
      parts[at]!.forEach((part, index) => this.keep(error, paths, part, id && `${id}${index}`));
    });
  }

  /** The writes `inDoubt` get another reason, since programs resume `moved_meanwhile` unasked. */
  addOvertaken(inDoubt: TracedWrite[], writes: TracedWrite[]): void {
    this.addAll(
      [
        {
          error: movedMeanwhile("writes may be", this.url, "maybe_overtaken"),
          paths: [],
          writes: inDoubt,
        },
        { error: movedMeanwhile("writes were", this.url), paths: [], writes },
      ].filter(({ writes }) => writes.length > 0),
    );
  }

  /** Reports the removals that another client's move has overtaken, if there are any. */
  addRemovals(removals: ContestedRemovals, merged: Y.Doc, translate?: (id: Y.ID) => Y.ID): void {
    this.addFromOtherTabs();
    for (const part of removals.returnedIn(merged, this.admit, translate))
      this.keep(movedMeanwhile("writes were", this.url), [], [part]);
  }

  private keep(error: SynclineError, paths: string[], parts: Kept, id?: string): void {
    this.waiting.push({ error, paths, edit: this.kept.add(this.url, error, parts, id) });
  }

  /** As `add`, but does nothing if there are no writes. */
  addLost(error: SynclineError, writes: TracedWrite[]): void {
    if (writes.length > 0) this.add(error, [], writes);
  }

  /** As `add`, for an update that `doc` has applied. */
  addUpdate(error: SynclineError, paths: string[], update: Uint8Array, doc: Y.Doc): void {
    this.add(error, paths, writesOf(update, doc));
  }

  /**
   * As `add`, for all of `doc`. Resuming that would double the elements that the hub's object has too. Tabs that
   * pass the `nonce` of one creation keep one edit, if their content is equal.
   */
  addCopy(error: SynclineError, doc: Y.Doc, nonce?: string): void {
    const writes = writesOf(stateOf(doc), doc);
    for (const write of writes) delete write.origin;
    this.addAll([{ error, paths: [], writes, id: nonce && nonce + hashOf(writes) }]);
  }

  /** Keeps all of `doc` as one edit, which can be resumed in another object. */
  addLostCopy(doc: Y.Doc, isOfOtherTab = false): SynclineError {
    const message = `the hub had lost ${this.url}, and another object has since been created at that URL`;
    const error = new SynclineError(410, "lost", message);
    if (isOfOtherTab) this.ofOtherTab = error;
    this.keep(error, [], [describeContent(doc)]);
    return error;
  }

  /** Queues the events for the edits that other tabs have kept as rejected. */
  addFromOtherTabs(): void {
    for (const edit of this.kept.takeNews(this.url))
      this.waiting.push({ error: edit.error, paths: [], edit });
  }

  /** Logs a notice that no listener has received. */
  warn({ error, paths, edit }: Notice): void {
    const all = new Set(paths.length > 0 ? paths : edit?.writes.map(pointerOf));
    const where =
      all.size > 0
        ? ` at ${[...all]
            .slice(0, LOGGED_PATHS_MAX)
            .map((path) => JSON.stringify(path))
            .join(", ")}`
        : "";
    console.warn(
      `syncline: an edit of ${this.url}${where} was rejected (${error.code} ${error.reason}): ${error.message}`,
    );
  }

  take(): Notice[] {
    return this.waiting.splice(0);
  }
}
