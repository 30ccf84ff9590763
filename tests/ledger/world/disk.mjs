// A browser's storage in memory, shared by its tabs. As in IndexedDB, requests complete in order.
// The script can stall it, and end a tab while its writes are under way.

export class Disk {
  /** By URL, the records by key. */
  #objects = new Map();
  /** Requests that have not completed: `{ tab, run }`. */
  #queue = [];
  /** By URL, the holder of its lock and then the waiting requests: `{ tab, grant }`. */
  #locks = new Map();
  #watchers = new Set();
  #stalled = false;
  /** What a blocked tab holds: "transaction", "locks" or null. */
  #hold = null;
  #timer;

  /** With `mayBlock`, the clients stop waiting for it. */
  constructor({ mayBlock = false } = {}) {
    this.mayBlock = mayBlock;
  }

  get isBlocked() {
    return this.#hold !== null;
  }

  /** Unlike a stall, this outlasts `resume`. It ends after `ms`. */
  block(hold, ms) {
    if (this.#hold) return;
    this.#hold = hold;
    if (ms < Infinity) this.#timer = setTimeout(() => this.unblock(), ms);
  }

  unblock() {
    if (!this.#hold) return;
    clearTimeout(this.#timer);
    this.#hold = null;
    this.resume();
    for (const url of this.#locks.keys()) this.#grant(url);
  }

  stall() {
    this.#stalled = true;
  }

  resume() {
    this.#stalled = false;
    if (this.#hold !== "transaction") for (const { run } of this.#queue.splice(0)) run();
  }

  /** Returns the `Storage` of a new tab. */
  open() {
    const tab = {
      isAlive: true,
      mayBlock: this.mayBlock,
      keys: () => this.#request(tab, () => [...this.#objects].flatMap(([url, records]) => [...records.keys()].map((key) => [url, key]))),
      read: (url) => this.#request(tab, () => structuredClone(this.#objects.get(url) ?? new Map())),
      write: (changes) => this.#request(tab, this.#write.bind(this, structuredClone(changes))),
      lock: (url) => this.#lock(tab, url),
      watch: (listener) => {
        const watcher = { tab, listener };
        this.#watchers.add(watcher);
        return () => this.#watchers.delete(watcher);
      },
      rescue: (changes) => tab.isAlive && (tab.rescued = structuredClone(changes)),
      close: async () => {},
    };
    return tab;
  }

  /** Ends a tab. It gets no more answers and loses its locks. Of its unfinished writes, only the rescued ones happen. */
  end(tab) {
    this.#queue = this.#queue.filter((request) => request.tab !== tab);
    if (tab.rescued) tab.write(tab.rescued);
    tab.isAlive = false;
    for (const url of this.#locks.keys()) this.#release(url, (request) => request.tab === tab);
  }

  #request(tab, perform) {
    return new Promise((resolve) => {
      if (!tab.isAlive) return;
      const run = () => {
        const result = perform();
        if (tab.isAlive) resolve(result);
      };
      if (this.#stalled || this.#hold === "transaction") this.#queue.push({ tab, run });
      else run();
    });
  }

  #write(changes) {
    for (const { url, key, value } of changes) {
      if (!this.#objects.has(url)) this.#objects.set(url, new Map());
      if (value) this.#objects.get(url).set(key, value);
      else this.#objects.get(url).delete(key);
    }
    for (const { tab, listener } of this.#watchers) queueMicrotask(() => tab.isAlive && listener(structuredClone(changes)));
  }

  #lock(tab, url) {
    return new Promise((resolve) => {
      if (!tab.isAlive) return;
      const request = { tab, grant: () => resolve(() => this.#release(url, (other) => other === request)) };
      this.#locks.set(url, [...(this.#locks.get(url) ?? []), request]);
      this.#grant(url);
    });
  }

  #release(url, ends) {
    this.#locks.set(url, this.#locks.get(url).filter((request) => !ends(request)));
    this.#grant(url);
  }

  #grant(url) {
    if (this.#hold !== "locks") this.#locks.get(url)[0]?.grant();
  }
}
