// One small record for each copy, so that a list can tell which copies to read.
import { decodeRecord, encodeRecord } from "../base/records.js";
import type { RecordNotice } from "./storage.js";
import type { Store } from "./store.js";

const NOTES = "syncline://storage/notes";
/** Milliseconds for which a note's times may be behind in the storage. */
const TIME_SLACK = 1000;
/** Milliseconds after which the note of a deleted object is dropped. */
const GONE_AGE_MAX = 30 * 24 * 3600 * 1000;

/** It is stored as it is. */
export interface CopyNote {
  /** When the copy last changed, by this device's clock. */
  time?: number;
  /** Whether that change was the object's deletion. */
  gone?: boolean;
  /** These three are those of its entry in a list. `version` is one that the copy is known to have. */
  created_ms?: number;
  changed_ms?: number;
  version?: unknown;
}

export class CopyNotes {
  readonly all = new Map<string, CopyNote>();
  private loading: Promise<void> | undefined;
  /** When each note was last written. */
  private readonly written = new Map<string, number>();

  /** `changed` gets the URL of a note that another tab has written. */
  constructor(
    private readonly store: Store | null,
    private readonly changed: (url: string) => void,
  ) {}

  /** Never fails; if the storage does, the next call reads again. REQUIRES: the other calls come after it has resolved. */
  load(): Promise<void> {
    const add = (records?: Map<string, Uint8Array>): void => {
      for (const [url, bytes] of records ?? []) {
        const note = decodeRecord<CopyNote>(bytes);
        if (note.gone && note.time! < Date.now() - GONE_AGE_MAX) this.delete(url);
        else if (!this.all.has(url)) this.all.set(url, note);
      }
    };
    return (this.loading ??= Promise.resolve(this.store?.read(NOTES))
      .then(add)
      .catch(() => (this.loading = undefined)));
  }

  update(url: string, fields: CopyNote): void {
    const before = this.all.get(url);
    const note = { ...before, ...fields };
    this.all.set(url, note);
    const isSimilar =
      before?.version === note.version &&
      before?.gone === note.gone &&
      before?.created_ms === note.created_ms;
    if (isSimilar && Math.abs(Date.now() - (this.written.get(url) ?? 0)) < TIME_SLACK) return;
    this.written.set(url, Date.now());
    this.store?.put(NOTES, url, encodeRecord(note));
  }

  delete(url: string): void {
    this.all.delete(url);
    this.written.delete(url);
    this.store?.put(NOTES, url, null);
  }

  storageChanged(records: RecordNotice[]): void {
    if (!this.loading) return;
    // The notice of this tab's own write comes before that write has ended.
    for (const { url, key } of records)
      if (url === NOTES && !this.store!.isUnwritten(NOTES, key)) this.reread(key).catch(() => {});
  }

  private async reread(url: string): Promise<void> {
    const bytes = await this.store!.readOne(NOTES, url);
    if (this.store!.isUnwritten(NOTES, url)) return;
    if (bytes) this.all.set(url, decodeRecord(bytes));
    else this.all.delete(url);
    this.changed(url);
  }
}
