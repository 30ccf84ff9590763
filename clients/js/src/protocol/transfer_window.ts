// Limits what transfers have in flight, and admits the rest in order.

/** Edits and a token's renewal wait behind what is in flight, so it should arrive within these milliseconds. */
const QUICK = 1000;

/** It begins narrow, widens when a large request succeeds quickly, and narrows again when one is slow. */
export class TransferWindow {
  private limit: number;
  private used = 0;
  private readonly waiting: { weight: number; start: () => void }[] = [];

  constructor(
    private readonly narrow: number,
    private readonly wide = narrow,
  ) {
    this.limit = narrow;
  }

  /** Runs `work` once `weight` fits, which must be at most the narrow limit. */
  async run<R>(weight: number, work: () => Promise<R>): Promise<R> {
    await new Promise<void>((start) => {
      this.waiting.push({ weight, start });
      this.admit();
    });
    const began = performance.now();
    try {
      const result = await work();
      if (4 * weight >= this.narrow) this.limit = this.wide;
      return result;
    } finally {
      if (performance.now() - began > QUICK) this.limit = this.narrow;
      this.used -= weight;
      this.admit();
    }
  }

  private admit(): void {
    while (this.waiting[0] && this.used + this.waiting[0].weight <= this.limit) {
      const { weight, start } = this.waiting.shift()!;
      this.used += weight;
      start();
    }
  }
}
