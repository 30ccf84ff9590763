// Changes that a closing page could not write to IndexedDB any more. They wait in localStorage, which
// is synchronous, until the next access of any tab writes them.
import { fromBase64, toBase64 } from "lib0/buffer";
import { randomId } from "../base/random.js";
import type { RecordChange } from "./storage.js";

export class Rescued {
  private readonly prefix: string;
  /** Drawn at its first use, because Next.js rejects random numbers while it prerenders a page. */
  private own: string | undefined;

  constructor(database: string) {
    this.prefix = `syncline ${JSON.stringify(database)} `;
  }

  /** Replaces what this page has left. */
  put(changes: RecordChange[]): void {
    this.own ??= `${this.prefix}${Date.now()} ${randomId()}`;
    try {
      localStorage.removeItem(this.own);
      if (changes.length > 0)
        localStorage.setItem(
          this.own,
          JSON.stringify(
            changes.map(({ url, key, value }) => [url, key, value && toBase64(value)]),
          ),
        );
    } catch {
      // The quota is a few megabytes, and the user may have blocked localStorage.
    }
  }

  /** What other pages have left, oldest first, with a function that removes it. Null if there is nothing. */
  find(): { changes: RecordChange[]; remove(): void } | null {
    try {
      const names = globalThis.document
        ? Object.keys(localStorage).filter(
            (name) => name.startsWith(this.prefix) && name !== this.own,
          )
        : [];
      const all = names
        .sort()
        .flatMap(
          (name) =>
            JSON.parse(localStorage.getItem(name) ?? "[]") as [string, string, string | null][],
        );
      const changes = all.map(([url, key, value]) => ({
        url,
        key,
        value: value === null ? null : fromBase64(value),
      }));
      return names.length > 0
        ? { changes, remove: () => names.forEach((name) => localStorage.removeItem(name)) }
        : null;
    } catch {
      return null;
    }
  }
}
