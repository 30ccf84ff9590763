// A lock among tabs, for pages without the Web Locks API, which needs a secure context. It is a record
// that its holder renews, so it is free again soon after that tab has died.
import { randomId } from "../random.js";

/** Milliseconds. A tab in the background may run its timers only once a second. */
const DURATION = 3000;
const RENEWAL_PAUSE = 500;
const RETRY_PAUSE = 20;

export interface Lease {
  holder: string;
  until: number;
}

/** Replaces the stored lease atomically by the result of `change`, and resolves to that result. */
export type LeaseUpdate = (change: (lease: Lease | undefined) => Lease | undefined) => Promise<Lease | undefined>;

/** Waits for the lease, but no longer than `waitMax` milliseconds. Resolves to its release. */
export async function acquireLease(update: LeaseUpdate, waitMax: number): Promise<() => void> {
  const [holder, end] = [randomId(), Date.now() + waitMax];
  const isTaken = (lease?: Lease): boolean => !!lease && lease.holder !== holder && Math.abs(lease.until - Date.now() - DURATION / 2) <= DURATION / 2;
  const claim = (): Promise<Lease | undefined> => update((lease) => (isTaken(lease) ? lease : { holder, until: Date.now() + DURATION })).catch(() => undefined);
  while (isTaken(await claim()) && Date.now() < end) await new Promise((resolve) => setTimeout(resolve, RETRY_PAUSE));
  const renewal = setInterval(() => void claim(), RENEWAL_PAUSE);
  (renewal as { unref?(): void }).unref?.();
  return () => {
    clearInterval(renewal);
    update((lease) => (lease?.holder === holder ? undefined : lease)).catch(() => {});
  };
}
