// The edits that were undone, kept until the program discards them.
import { errorFrom, SynclineError } from "../base/error.js";
import { randomId } from "../base/random.js";
import { decodeRecord, encodeRecord } from "../base/records.js";
import type { Patch } from "./resume/patch.js";
import type { Write } from "./writes.js";

/** A local edit that is no longer in its object. */
export interface RejectedEdit {
  /** Unique among the rejected edits. */
  readonly id: string;
  readonly url: string;
  /** Why the edit was undone. */
  readonly error: SynclineError;
  /** When it was undone, in milliseconds since 1970. */
  readonly time: number;
  /** What it wrote. */
  readonly writes: readonly Write[];
}

/** The records of version 0.3 have no `patch`. */
type Stored = { patch?: Patch | undefined } & Pick<RejectedEdit, "time" | "writes"> &
  Pick<SynclineError, "code" | "reason" | "message" | "rule">;

/** The part of storage/store.ts that rejected edits use. */
interface RecordStore {
  put(url: string, key: string, value: Uint8Array | null): void;
  read(url: string): Promise<Map<string, Uint8Array>>;
  /** Fails if another tab blocks the storage. That tab may have resumed an edit. */
  lock(name: string): Promise<() => void>;
  save(): Promise<void>;
}

/**
 * The calls of `resume` that wait together share one lock, one read and one save.
 * @shortKeys
 */
interface Round {
  ready: Promise<unknown>;
  attempts: Promise<void>[];
  saved: Promise<void>;
}

export const REJECTED = "rejected/";
const ORDER_DIGITS = 8;
/** The name of a lock. */
const RESUMING = "syncline://storage/resuming";

export class RejectedEdits {
  private readonly edits = new Map<string, RejectedEdit>();
  private readonly patches = new WeakMap<RejectedEdit, Patch>();
  /** The IDs of the edits that other tabs have added while this one was open, until they are announced. */
  private readonly news = new Set<string>();
  private readonly loaded = new Set<string>();
  /** By URL, until they are ready. */
  private readonly rounds = new Map<string, Round>();
  private added = 0;

  constructor(private readonly store: RecordStore | null) {}

  /** The edits of one object, or of all, oldest first. */
  list(url?: string): RejectedEdit[] {
    return [...this.edits.values()]
      .filter((edit) => url === undefined || edit.url === url)
      .sort((a, b) => a.time - b.time || (a.id < b.id ? -1 : 1));
  }

  /** Keeps a new edit, unless it wrote nothing. */
  add(
    url: string,
    error: SynclineError,
    writes: Write[],
    patch: Patch | null,
  ): RejectedEdit | null {
    // The ID orders the edits of one millisecond, also after a restart.
    const edit = {
      id: String(this.added++).padStart(ORDER_DIGITS, "0") + randomId(),
      url,
      error,
      time: Date.now(),
      writes,
    };
    if (patch) this.patches.set(edit, patch);
    return writes.length === 0 ? null : this.put(edit);
  }

  /** Passes the patch of an edit to `repeat`, and drops the edit unless that throws. Only one tab does so. */
  async resume({ id, url }: RejectedEdit, repeat: (patch: Patch) => void): Promise<void> {
    const round = this.rounds.get(url) ?? this.openRound(url);
    const attempt = round.ready.then(() => {
      const edit = this.edits.get(id);
      if (!edit)
        throw new SynclineError(404, "not_found", `${url} has no rejected edit with the ID ${id}`);
      const patch = this.patches.get(edit);
      if (!patch)
        throw new SynclineError(
          409,
          "not_resumable",
          "the edit cannot be reapplied: only its JSON was kept; repeat its `writes` yourself",
        );
      repeat(patch);
      this.discard(edit);
    });
    round.attempts.push(attempt);
    await Promise.all([attempt, round.saved]);
  }

  private openRound(url: string): Round {
    const { store } = this;
    const attempts: Promise<void>[] = [];
    const lock = Promise.resolve(store?.lock(RESUMING));
    // A storage that fails has nothing to guard, unlike one that is blocked.
    const ready = lock
      .then(
        () =>
          store &&
          this.read(url).catch((error: object) => "hasHub" in error && Promise.reject(error)),
      )
      .finally(() => this.rounds.delete(url));
    const saved = ready
      .then(async () => {
        await Promise.allSettled(attempts);
        await store?.save().catch(() => {}); // the store reports that itself
      })
      .finally(async () => (await lock)?.());
    return this.rounds.set(url, { ready, attempts, saved }).get(url)!;
  }

  put(edit: RejectedEdit): RejectedEdit {
    this.edits.set(edit.id, edit);
    this.store?.put(edit.url, REJECTED + edit.id, this.encode(edit));
    return edit;
  }

  /** The stored record of an edit. */
  encode(edit: RejectedEdit): Uint8Array {
    const { time, writes } = edit;
    const { code, reason, message, rule } = edit.error;
    const patch = this.patches.get(edit);
    return encodeRecord<Stored>({ time, writes, code, reason, message, rule, patch });
  }

  /** Forgets all edits, which the storage no longer has. */
  wiped(): void {
    this.edits.clear();
  }

  /** Stores all edits again, after the storage has lost them. */
  rewrite(): void {
    for (const edit of this.edits.values()) this.put(edit);
  }

  discard({ id, url }: RejectedEdit): void {
    this.edits.delete(id);
    this.store?.put(url, REJECTED + id, null);
  }

  /** Returns the edits of an object that other tabs have added since the last call. */
  takeNews(url: string): RejectedEdit[] {
    return this.list(url).filter(({ id }) => this.news.delete(id));
  }

  /** Reads all records of an object from the storage, and makes its rejected edits those that are stored. */
  async read(url: string): Promise<Map<string, Uint8Array>> {
    const known = new Set(this.list(url).map(({ id }) => id));
    const records = await this.store!.read(url);
    for (const id of known) if (!records.has(REJECTED + id)) this.edits.delete(id);
    for (const [key, bytes] of records) {
      const id = key.slice(REJECTED.length);
      if (!key.startsWith(REJECTED) || known.has(id) || this.edits.has(id)) continue;
      const stored = decodeRecord<Stored>(bytes);
      const { time, writes, patch } = stored;
      this.edits.set(id, {
        id,
        url,
        error: errorFrom(stored),
        time,
        writes,
      });
      if (patch) this.patches.set(this.edits.get(id)!, patch);
      if (this.loaded.has(url)) this.news.add(id);
    }
    this.loaded.add(url);
    return records;
  }
}
