// The rejections that no listener has heard. Unless a storage has them, the next `flush` or `close` fails with one.
import type { SynclineError } from "../base/error.js";
import type { SyncerRejection } from "./events.js";
import type { RejectedEdits } from "./rejected.js";

/** @shortKeys */
interface Unheard {
  rejection: SyncerRejection;
  /** When a call has reported it. Calls that were waiting by then report it too. */
  toldAt: number;
}

export class UnheardRejections {
  /** One for each object: the first that is untold, since later ones may only follow from it. */
  private readonly byUrl = new Map<string, Unheard>();
  private clock = 0;

  /** `areStored` resolves to whether a storage has all of `edits`. */
  constructor(
    private readonly edits: RejectedEdits,
    private readonly areStored: () => Promise<boolean> | undefined,
  ) {}

  add(rejection: SyncerRejection): void {
    const earlier = this.byUrl.get(rejection.url);
    if (earlier?.toldAt === Infinity && this.isOpen(earlier)) return;
    this.byUrl.set(rejection.url, { rejection, toldAt: Infinity });
  }

  /** Waits for the flush of one object or of all, and then fails if a rejection is due. */
  async after(flush: Promise<unknown>, url?: string): Promise<void> {
    const start = this.clock;
    try {
      await flush;
    } catch (error) {
      if (url) this.take(url, start);
      throw error;
    }
    const error = this.take(url, start);
    if (error && !(await this.areStored())) throw error;
  }

  /** Returns the error of an open rejection that was untold at the time `start`. */
  take(url?: string, start = this.clock): SynclineError | undefined {
    const all = url ? [this.byUrl.get(url)] : [...this.byUrl.values()];
    const due = all.filter((each): each is Unheard => !!each && each.toldAt > start);
    for (const each of due) each.toldAt = Math.min(each.toldAt, ++this.clock);
    return due.find((each) => this.isOpen(each))?.rejection.error;
  }

  /** Whether the program has neither resumed nor discarded the edit. */
  private isOpen({ rejection: { edit } }: Unheard): boolean {
    return !edit || this.edits.has(edit);
  }
}
