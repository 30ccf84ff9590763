// A tab's turns at running the peer: it waits for the Web Lock, and has a worker while it holds that.
import { peerChannel } from "./messages.js";
import type { Service, Start, WorkerMessage } from "./messages.js";

/** Milliseconds before a tab asks for the lock again, so that a worker that keeps failing costs little. */
const RETRY_PAUSE = 1000;

export class Candidate {
  /** Set while this tab's worker serves. */
  service: Service | null = null;
  #worker: Worker | null = null;
  /** Ends the current request for the lock, whether it waits or holds it. */
  #turn = new AbortController();

  /** `start` returns the worker's options. `onMessage` gets its messages. */
  constructor(
    private readonly start: () => Start,
    private readonly onMessage: (message: WorkerMessage) => void,
  ) {}

  get holdsLock(): boolean {
    return this.#worker !== null;
  }

  /** Queues for the lock, or with `steal` takes it from its holder. */
  apply({ steal = false } = {}): void {
    this.withdraw();
    const { signal } = (this.#turn = new AbortController());
    navigator.locks
      .request(peerChannel(this.start().name), steal ? { steal } : { signal }, () =>
        this.#serve(signal),
      )
      .catch((error: unknown) => {
        if (signal.aborted) return;
        const wasStolen = error instanceof DOMException && error.name === "AbortError";
        if (wasStolen) this.apply();
        else this.#fail(String(error));
      });
  }

  withdraw(): void {
    this.#worker?.terminate();
    this.#worker = this.service = null;
    this.#turn.abort();
  }

  async #serve(signal: AbortSignal): Promise<void> {
    if (signal.aborted) return;
    // Bundlers recognize only this exact form.
    const worker = (this.#worker = new Worker(new URL("./worker.js", import.meta.url), {
      type: "module",
    }));
    worker.onmessage = ({ data }: MessageEvent<WorkerMessage>) => {
      if (signal.aborted) return;
      if (data.type === "started") this.service = data.service;
      if (data.type === "failed") this.#fail(data.message);
      else this.onMessage(data);
    };
    worker.onerror = (event) => {
      event.preventDefault();
      if (!signal.aborted)
        this.#fail(
          event.message ||
            "cannot load worker.js; with Vite, install @syncline/peer from its tarball, and add it to optimizeDeps.exclude",
        );
    };
    worker.postMessage(this.start());
    await new Promise((resolve) => signal.addEventListener("abort", resolve));
  }

  #fail(message: string): void {
    this.withdraw();
    const { signal } = (this.#turn = new AbortController());
    setTimeout(() => signal.aborted || this.apply(), RETRY_PAUSE);
    this.onMessage({ type: "failed", message });
  }
}
