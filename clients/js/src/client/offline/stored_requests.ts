// The uploads and deletions that wait on the device. Any connected tab sends them, until the hub has
// accepted or rejected each.
import { Emitter } from "../../base/emitter.js";
import { closedError } from "../../base/error.js";
import type { SynclineError } from "../../base/error.js";
import { randomId } from "../../base/random.js";
import { REQUESTS } from "../../base/records.js";
import { isTransient, RETRY_PAUSE } from "../../protocol/requests.js";
import type { StoredRequest } from "../../rejected/stored_request.js";
import type { PartStore } from "../../storage/file_bytes.js";
import { decodeRequest, requestKey, requestRecord } from "../../storage/request_record.js";
import type { RecordChange, RecordNotice } from "../../storage/storage.js";
import type { Store } from "../../storage/store.js";

/** The uploads that are in progress at a time, and the deletions. */
const UPLOADS_AT_ONCE = 4;
const DELETIONS_AT_ONCE = 16;
/** The longest pause between two attempts, in milliseconds. */
const RETRY_PAUSE_MAX = 30_000;

/** @shortKeys */
export interface RequestOwner {
  isConnected(): boolean;
  /** Sends a request. The function that it resolves to is called when the request leaves the queue. */
  carryOut(request: StoredRequest, signal: AbortSignal): Promise<() => void>;
  /** Whether a request must not be sent now, nor its failure be believed. */
  mustWait(request: StoredRequest): boolean;
  rejects(request: StoredRequest, error: SynclineError): void;
}

/** @shortKeys */
interface Queued {
  stored: StoredRequest;
  attempt?: AbortController | undefined;
  failures: number;
  pause?: ReturnType<typeof setTimeout> | undefined;
}

/** `changed` has the URL of an object whose requests have changed. */
export class StoredRequests extends Emitter<{ changed: string }> {
  /** Resolves when a `delete` has been stored or passed to the connection. Until then, a creation would overtake it. */
  readonly undecided = new Map<string, Promise<void>>();
  /** Settles when the storage is read, and is null afterwards. */
  loading: Promise<unknown> | null = null;
  /** By their keys in the storage. */
  private readonly queue = new Map<string, Queued>();
  private readonly byUrl = new Map<string, Set<StoredRequest>>();
  /** The URL of each request that is still to be stored. */
  private readonly preparing = new Map<Promise<unknown>, string>();
  private isClosed = false;

  /** Set before the first call. */
  owner!: RequestOwner;

  /** `parts` is `store`, if there is one. */
  constructor(
    private readonly store: Store | null,
    readonly parts: PartStore,
  ) {
    super();
  }

  /** The objects that have one. */
  get urls(): string[] {
    return [...new Set([...this.byUrl.keys(), ...this.preparing.values()])];
  }

  of(url: string): StoredRequest[] {
    return [...(this.byUrl.get(url) ?? [])];
  }

  has(url: string): boolean {
    return this.byUrl.has(url) || [...this.preparing.values()].includes(url);
  }

  isDeleting(url: string): boolean {
    return this.of(url).some(({ file }) => !file);
  }

  /** Makes the queue what the storage has. */
  load(): Promise<void> {
    const known = [...this.queue];
    const take = (records?: Map<string, Uint8Array>): void => {
      for (const [key, { stored }] of known) if (records?.has(key) === false) this.dequeue(stored);
      for (const [key, bytes] of records ?? []) this.takeIn(key, bytes);
    };
    const read = Promise.resolve(this.store?.read(REQUESTS)).then(take);
    const loading: Promise<unknown> = read
      .catch(() => {})
      .then(() => this.loading === loading && (this.loading = null));
    this.loading = this.store && loading;
    return read;
  }

  /**
   * Stores the request that `prepare` resolves to, in one transaction with its further records. It counts as
   * unsent meanwhile. If the storage fails, nothing is kept of it.
   */
  async add(
    url: string,
    prepare: () => Promise<[Omit<StoredRequest, "id" | "url">, RecordChange[]] | null>,
  ): Promise<StoredRequest | null> {
    const adding = prepare().then(async (prepared) => {
      if (!prepared) return null;
      if (this.isClosed) throw closedError();
      const request = { ...prepared[0], id: newId(), url };
      await this.parts.writeNow([...prepared[1], requestRecord(request)]);
      this.enqueue(request);
      return request;
    });
    this.preparing.set(adding, url);
    this.emit("changed", url);
    return adding.finally(() => {
      this.preparing.delete(adding);
      this.emit("changed", url);
    });
  }

  /** Queues a request that was rejected. */
  repeat(request: StoredRequest): void {
    const again = { ...request, id: newId() };
    this.update(again);
    this.enqueue(again);
  }

  /** Stores a changed request. */
  update(request: StoredRequest): void {
    const { url, key, value } = requestRecord(request);
    this.store?.put(url, key, value);
  }

  /** Stores all again, after the storage has lost them. */
  rewrite(): void {
    for (const { stored } of this.queue.values()) this.update(stored);
  }

  remove(request: StoredRequest): void {
    this.parts.put(REQUESTS, requestKey(request), null);
    this.dequeue(request);
  }

  /** Resolves when the hub has answered the requests so far: those of one object, or all. Errors: 503 after `close`. */
  async flush(url?: string): Promise<void> {
    const preparing = [...this.preparing].filter(([, its]) => its === (url ?? its));
    await Promise.allSettled([this.loading, ...preparing.map(([adding]) => adding)]);
    const awaited = url ? this.of(url) : Array.from(this.queue.values(), ({ stored }) => stored);
    for (const request of awaited)
      while (this.queue.has(requestKey(request))) {
        if (this.isClosed) throw closedError();
        await this.once("changed");
      }
  }

  /** Handles the records that some tab, possibly this one, has written or deleted. Resolves when it has read them. */
  storageChanged(records: RecordNotice[]): Promise<unknown> | null {
    const reads: Promise<unknown>[] = [];
    for (const { url, key, value } of records) {
      if (url !== REQUESTS) continue;
      const known = this.queue.get(key)?.stored;
      if (value === null && known) this.dequeue(known);
      if (value === null) continue;
      const take = (bytes?: Uint8Array): void =>
        bytes ? this.takeIn(key, bytes) : known && this.dequeue(known);
      reads.push(this.store!.readOne(url, key).then(take));
    }
    return reads.length > 0 ? Promise.allSettled(reads) : null;
  }

  connected(): void {
    for (const queued of this.queue.values()) endPause(queued);
    this.sendNext();
  }

  close(): void {
    this.isClosed = true;
    for (const queued of this.queue.values()) endPause(queued);
    this.emit("changed", "");
  }

  /** Forgets all, which the storage no longer has. */
  wiped(): void {
    this.queue.clear();
    this.byUrl.clear();
  }

  sendNext(): void {
    if (this.isClosed || !this.owner.isConnected()) return;
    const free = [DELETIONS_AT_ONCE, UPLOADS_AT_ONCE];
    const kindOf = ({ stored }: Queued): number => (stored.file ? 1 : 0);
    for (const queued of this.queue.values()) if (queued.attempt) --free[kindOf(queued)]!;
    for (const queued of this.queue.values()) {
      if (queued.attempt || queued.pause || free[kindOf(queued)]! <= 0) continue;
      if (this.owner.mustWait(queued.stored)) continue;
      --free[kindOf(queued)]!;
      void this.send(queued);
    }
  }

  private takeIn(key: string, bytes: Uint8Array): void {
    // This tab has changed or deleted it since the read began.
    if (this.store!.isUnwritten(REQUESTS, key)) return;
    const [request, known] = [decodeRequest(bytes), this.queue.get(key)?.stored];
    if (known) Object.assign(known, request);
    else this.enqueue(request);
  }

  private enqueue(request: StoredRequest): void {
    const { url } = request;
    if (this.queue.has(requestKey(request))) return;
    this.queue.set(requestKey(request), { stored: request, failures: 0 });
    this.byUrl.set(url, (this.byUrl.get(url) ?? new Set()).add(request));
    this.emit("changed", url);
    this.sendNext();
  }

  private dequeue(request: StoredRequest): void {
    const { url } = request;
    const queued = this.queue.get(requestKey(request));
    if (!queued) return;
    this.queue.delete(requestKey(request));
    endPause(queued);
    queued.attempt?.abort();
    const others = this.byUrl.get(url)!;
    if (others.delete(queued.stored) && others.size === 0) this.byUrl.delete(url);
    this.emit("changed", url);
    this.sendNext();
  }

  private async send(queued: Queued): Promise<void> {
    const { owner } = this;
    const { stored: request } = queued;
    const { signal } = (queued.attempt = new AbortController());
    let finish: (() => void) | undefined;
    try {
      finish = await owner.carryOut(request, signal);
    } catch (cause) {
      const error = cause as SynclineError;
      // Another tab may have sent the file, and deleted its bytes.
      if (error.reason === "lost") await this.load().catch(() => {});
      const isFinal = owner.isConnected() && !isTransient(error) && !owner.mustWait(request);
      if (isFinal && error.code !== 401) finish = () => owner.rejects(request, error);
    }
    queued.attempt = undefined;
    if (signal.aborted || this.isClosed) return;
    if (finish) {
      // Listeners of the outcome must find the request gone.
      this.remove(request);
      return finish();
    }
    const pause = Math.min(RETRY_PAUSE * 2 ** queued.failures++, RETRY_PAUSE_MAX);
    if (owner.isConnected())
      queued.pause = setTimeout(() => {
        queued.pause = undefined;
        this.sendNext();
      }, pause);
    this.sendNext();
  }
}

/** Such IDs sort by time. */
const newId = (): string => `${Date.now()}-${randomId()}`;

function endPause(queued: Queued): void {
  clearTimeout(queued.pause);
  queued.pause = undefined;
  queued.failures = 0;
}
