// The edits that were undone, kept until the program discards them.
import { errorFrom, SynclineError } from "../base/error.js";
import { randomId } from "../base/random.js";
import { decodeRecord, encodeRecord } from "../base/records.js";
import type { FileReference } from "../protocol/files.js";
import type { Kept } from "./resume/describe.js";
import type { Patch, PatchPart } from "./resume/patch.js";
import { typedText } from "./resume/typed_text.js";
import type { StoredRequest } from "./stored_request.js";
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
  /** The characters that it has typed into live texts and editors, joined. Each passage is on a line of its own. */
  readonly text: string;
  /** Always set. The upload of an attached file and a stored deletion have no `writes`. */
  readonly kind?: "edit" | "file" | "deletion";
  /** The reference of an attached file. */
  readonly file?: FileReference;
}

/** A record has `parts` if there are several, and otherwise a `patch`. Those of version 0.3 have neither. */
type Stored = {
  patch?: Patch | undefined;
  parts?: PatchPart[] | undefined;
  request?: StoredRequest | undefined;
} & Pick<RejectedEdit, "time" | "writes"> &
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

/**
 * What becomes of a rejected file or deletion.
 * @shortKeys
 */
interface RequestHandlers {
  resumed(request: StoredRequest): void;
  discarded(request: StoredRequest): void;
}

export const REJECTED = "rejected/";
const ORDER_DIGITS = 8;
/** The name of a lock. */
const RESUMING = "syncline://storage/resuming";

export class RejectedEdits {
  private readonly edits = new Map<string, RejectedEdit>();
  /** Empty if only the JSON of an edit is known. */
  private readonly parts = new WeakMap<RejectedEdit, PatchPart[]>();
  /** Those of the files and deletions. */
  private readonly requests = new WeakMap<RejectedEdit, StoredRequest>();
  /** The IDs of the edits that other tabs have added while this one was open, until they are announced. */
  private readonly news = new Set<string>();
  private readonly loaded = new Set<string>();
  /** By URL, until they are ready. */
  private readonly rounds = new Map<string, Round>();
  private added = 0;
  onChange: (() => void) | undefined;

  constructor(
    private readonly store: RecordStore | null,
    private readonly ofRequests?: RequestHandlers,
  ) {}

  get size(): number {
    return this.edits.size;
  }

  /** The edits of one object, or of all, oldest first. */
  list(url?: string): RejectedEdit[] {
    return [...this.edits.values()]
      .filter((edit) => url === undefined || edit.url === url)
      .sort((a, b) => a.time - b.time || (a.id < b.id ? -1 : 1));
  }

  /** Keeps a new edit, unless it wrote nothing. Tabs that pass the same `id` write one record. */
  add(
    url: string,
    error: SynclineError,
    described: Kept,
    // The ID orders the edits of one millisecond, also after a restart.
    id = String(this.added++).padStart(ORDER_DIGITS, "0") + randomId(),
  ): RejectedEdit | null {
    const writes = described.flatMap((part) => part.writes);
    const parts = described.flatMap(({ writes: { length }, patch }) =>
      patch ? [{ writes: length, patch }] : [],
    );
    const edit = { id, url, error, time: Date.now(), writes };
    return writes.length === 0 ? null : this.put(this.withParts(edit, parts));
  }

  /** Keeps a rejected file or deletion. Tabs that are both told write the same record. */
  addRequest(request: StoredRequest, error: SynclineError): RejectedEdit {
    const { id, url } = request;
    return this.put(this.withParts({ id, url, error, time: Date.now(), writes: [] }, [], request));
  }

  has({ id }: RejectedEdit): boolean {
    return this.edits.has(id);
  }

  isRequest({ id }: RejectedEdit): boolean {
    return this.requests.has(this.edits.get(id)!);
  }

  private withParts(
    fields: Omit<RejectedEdit, "text">,
    parts: PatchPart[],
    request?: StoredRequest,
  ): RejectedEdit {
    const patches = parts.map(({ patch }) => patch);
    const edit: RejectedEdit = {
      ...fields,
      text: typedText(patches, fields.writes),
      kind: request ? (request.file ? "file" : "deletion") : "edit",
      ...(request?.file && { file: { ...request.file } }),
    };
    this.parts.set(edit, parts);
    if (request) this.requests.set(edit, request);
    return edit;
  }

  /** Has `repeat` make each patch of an edit, and keeps those for which it throws. Only one tab does so. */
  async resume({ id, url }: RejectedEdit, repeat: (patch: Patch) => void): Promise<void> {
    const round = this.rounds.get(url) ?? this.openRound(url);
    const attempt = round.ready.then(() => {
      const edit = this.edits.get(id);
      if (!edit)
        throw new SynclineError(404, "not_found", `${url} has no rejected edit with the ID ${id}`);
      const request = this.requests.get(edit);
      if (request) {
        this.remove(edit);
        return this.ofRequests?.resumed(request);
      }
      const parts = this.parts.get(edit) ?? [];
      if (parts.length === 0)
        throw new SynclineError(
          409,
          "not_resumable",
          "the edit cannot be reapplied: only its JSON was kept; repeat its `writes` yourself",
        );
      this.repeatEach(edit, parts, repeat);
    });
    round.attempts.push(attempt);
    // An attempt that fails may have made some parts.
    await Promise.all([attempt.catch(() => {}), round.saved]);
    await attempt;
  }

  /** Keeps only the parts that fail, and throws the first of their errors. */
  private repeatEach(edit: RejectedEdit, parts: PatchPart[], repeat: (patch: Patch) => void): void {
    const failed: { part: PatchPart; writes: Write[]; error: unknown }[] = [];
    let end = 0;
    for (const part of parts) {
      const writes = edit.writes.slice(end, (end += part.writes));
      try {
        repeat(part.patch);
      } catch (error) {
        failed.push({ part, writes, error });
      }
    }
    if (failed.length === 0) return this.discard(edit);
    if (failed.length < parts.length) {
      const writes = failed.flatMap((each) => each.writes);
      this.put(
        this.withParts(
          { ...edit, writes },
          failed.map(({ part }) => part),
        ),
      );
    }
    throw failed[0]!.error;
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
    this.onChange?.();
    this.store?.put(edit.url, REJECTED + edit.id, this.encode(edit));
    return edit;
  }

  /** The stored record of an edit. */
  encode(edit: RejectedEdit): Uint8Array {
    const { time, writes } = edit;
    const { code, reason, message, rule } = edit.error;
    const parts = this.parts.get(edit) ?? [];
    const patches = parts.length > 1 ? { parts } : { patch: parts[0]?.patch };
    const request = this.requests.get(edit);
    const content = request ? { request } : patches;
    return encodeRecord<Stored>({ time, writes, code, reason, message, rule, ...content });
  }

  /** Forgets all edits, which the storage no longer has. */
  wiped(): void {
    this.edits.clear();
  }

  /** Stores all edits again, after the storage has lost them. */
  rewrite(): void {
    for (const edit of this.edits.values()) this.put(edit);
  }

  discard(edit: RejectedEdit): void {
    const request = this.requests.get(this.edits.get(edit.id)!);
    if (request) this.ofRequests?.discarded(request);
    this.remove(edit);
  }

  private remove({ id, url }: RejectedEdit): void {
    this.edits.delete(id);
    this.onChange?.();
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
      if (!key.startsWith(REJECTED)) continue;
      const old = this.edits.get(id);
      // Another tab may have resumed some of an edit's parts.
      const count = old ? (this.parts.get(old)?.length ?? 0) : Infinity;
      if (old ? count < 2 : known.has(id)) continue;
      const stored = decodeRecord<Stored>(bytes);
      const { time, writes, patch } = stored;
      const parts = stored.parts ?? (patch ? [{ writes: writes.length, patch }] : []);
      if (parts.length >= count) continue;
      this.edits.set(
        id,
        this.withParts({ id, url, error: errorFrom(stored), time, writes }, parts, stored.request),
      );
      if (!old && this.loaded.has(url)) this.news.add(id);
    }
    this.loaded.add(url);
    this.onChange?.();
    return records;
  }
}
