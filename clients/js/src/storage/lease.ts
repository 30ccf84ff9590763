// Locks among tabs, for pages without the Web Locks API, which needs a secure context. Each is a record
// that its holder renews, so it is free again soon after that tab has died.
import { monotonicNow } from "../base/clock.js";
import { randomId } from "../base/random.js";

/** Milliseconds. A tab in the background may run its timers only once a second. */
const DURATION = 3000;
const RENEWAL_PAUSE = 500;
const RETRY_PAUSE = 20;

export interface Lease {
  holder: string;
  until: number;
}

/** Passes all stored leases, by name, to `change`, and atomically stores what that makes of the map. */
export type LeaseUpdate = (change: (leases: Map<string, Lease>) => void) => Promise<void>;

interface Claim {
  name: string;
  holder: string;
  /** When it stops waiting, on the monotonic clock. */
  deadline: number;
  state: "waiting" | "held" | "released";
  grant(): void;
}

/**
 * The leases of one tab. One transaction at a time takes, renews and releases all of them. With one
 * for each lease, renewals could arrive faster than the database ends them, and starve the holders' work.
 */
export class Leases {
  /** Set while changes of leases are being written. */
  updating: Promise<void> | null = null;
  private readonly claims = new Set<Claim>();
  private timer: ReturnType<typeof setTimeout> | undefined;
  /** Whether a claim was made or released since the last update read them. */
  private hasNews = false;

  constructor(private readonly update: LeaseUpdate) {}

  /** Waits for a lease, but no longer than `waitMax` milliseconds. Resolves to its release. */
  acquire(name: string, waitMax: number): Promise<() => void> {
    return new Promise((resolve) => {
      const release = (): void => {
        claim.state = "released";
        this.wake();
      };
      const claim: Claim = {
        name,
        holder: randomId(),
        deadline: monotonicNow() + waitMax,
        state: "waiting",
        grant: () => resolve(release),
      };
      this.claims.add(claim);
      this.wake();
    });
  }

  private wake(): void {
    this.hasNews = true;
    if (this.claims.size > 0) this.updating ??= this.run();
  }

  private async run(): Promise<void> {
    clearTimeout(this.timer);
    while (this.hasNews) await this.updateAll();
    this.updating = null;
    if (this.claims.size === 0) return;
    const isWaiting = [...this.claims].some(({ state }) => state === "waiting");
    this.timer = setTimeout(() => this.wake(), isWaiting ? RETRY_PAUSE : RENEWAL_PAUSE);
    if (!isWaiting) (this.timer as { unref?(): void }).unref?.();
  }

  private async updateAll(): Promise<void> {
    let granted: Claim[] = [];
    const change = (leases: Map<string, Lease>): void => void (granted = this.apply(leases));
    // A database that fails has nothing to guard.
    await this.update(change).catch(() => change(new Map()));
    for (const claim of granted) {
      claim.state = "held";
      claim.grant();
    }
  }

  /** Returns the claims whose wait is over. */
  private apply(leases: Map<string, Lease>): Claim[] {
    this.hasNews = false;
    // Tabs share only the wall clock.
    const now = Date.now();
    const granted = [];
    for (const claim of this.claims) {
      const { name, holder, state } = claim;
      const lease = leases.get(name);
      const isOwn = lease?.holder === holder;
      if (state === "released") {
        if (isOwn) leases.delete(name);
        this.claims.delete(claim);
        continue;
      }
      // The age is negative after the clock was set back.
      const age = lease ? now - (lease.until - DURATION) : Infinity;
      const writes = age < 0 || age > (isOwn ? RENEWAL_PAUSE / 2 : DURATION);
      if (writes) leases.set(name, { holder, until: now + DURATION });
      if (state === "waiting" && (writes || monotonicNow() >= claim.deadline)) granted.push(claim);
    }
    return granted;
  }
}
