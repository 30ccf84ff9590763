// DataObject.update: reads a value at the hub, and writes a function of it unless it has changed.
import { malformed, refuseUnknown, SynclineError } from "../base/error.js";
import type { EditOp, JsonInput } from "../protocol/codec.js";
import { after, atMost } from "../protocol/requests.js";
import { toPlain } from "../document/json.js";
import type { Wire } from "../replica/wire.js";
import type { Copy } from "./copy.js";

export interface UpdateOptions {
  /** The milliseconds after which it stops trying, and waiting for an async function. The default is 20,000. */
  deadline?: number;
}

/** Gets the current value, or undefined if there is none. Returns the new value, or undefined to leave it as it is. */
export type UpdateFunction<V> = (current: V | undefined) => V | undefined | Promise<V | undefined>;

/** After a conflict, an update waits a random time up to a limit, which doubles between these milliseconds. */
const PAUSE_FIRST = 10;
const PAUSE_MOST = 500;
/** Milliseconds between two looks at the connection and the copy. */
const LOOK_EVERY = 20;

const sleep = (milliseconds: number): Promise<void> =>
  new Promise((resolve) => setTimeout(resolve, milliseconds));

/** Runs the updates of one value in the order of their calls. */
export class ValueUpdates {
  /** The end of the last update of each pointer. */
  private readonly queues = new Map<string, Promise<unknown>>();

  constructor(
    private readonly object: Copy,
    private readonly wire: Wire,
  ) {}

  get isRunning(): boolean {
    return this.queues.size > 0;
  }

  async update<V>(
    pointer: string,
    change: UpdateFunction<V>,
    { deadline = 20_000, ...rest }: UpdateOptions,
  ): Promise<V> {
    refuseUnknown(rest);
    if (typeof change !== "function" || !(deadline >= 0))
      throw malformed("update() takes a pointer, a function, and a deadline of 0 ms or more");
    const until = performance.now() + deadline;
    const earlier = this.queues.get(pointer);
    const run = (): Promise<V> => this.run(pointer, change, until);
    const result = earlier ? this.inTime(earlier, pointer, until).then(run) : run();
    const all: Promise<unknown> = Promise.allSettled([earlier, result]).then(
      () => this.queues.get(pointer) === all && this.queues.delete(pointer),
    );
    this.queues.set(pointer, all);
    return result;
  }

  /** Resolves when the copy has the updates up to `seq` and the metadata of `epoch`, or can no longer get them. */
  async reach(seq: number, epoch = 0): Promise<void> {
    const { object, wire } = this;
    // The hub holds back the updates that change nothing in a partial copy.
    if (object.channel !== 0 && !object.replica.hasReached(seq)) object.replica.reopen();
    while (
      wire.link.state === "connected" &&
      !object.ended &&
      !object.waiting &&
      (!object.replica.hasReached(seq) || object.epoch < epoch)
    )
      await sleep(LOOK_EVERY);
  }

  private async run<V>(pointer: string, change: UpdateFunction<V>, until: number): Promise<V> {
    await this.whileOnline(this.object.flushEdits());
    for (let limit = PAUSE_FIRST; ; limit = Math.min(2 * limit, PAUSE_MOST)) {
      const [before] = await this.whileOnline(this.edit([{ op: "get", pointer }]));
      // The function may change its argument.
      const changed = change(toPlain(before, pointer, true) as V);
      const next =
        changed instanceof Promise ? await this.inTime(changed, pointer, until) : changed;
      if (Number.isNaN(next))
        throw malformed(
          `the update of ${pointer} gave NaN; its function gets undefined for a missing value`,
        );
      const write: EditOp[] =
        next === undefined ? [] : [{ op: "set", pointer, value: next as JsonInput }];
      try {
        return (
          await this.edit([
            { op: "test", pointer, value: before as JsonInput },
            ...write,
            { op: "get", pointer },
          ])
        ).at(-1) as V;
      } catch (error) {
        if (!(error instanceof SynclineError) || error.reason !== "test_failed") throw error;
      }
      const pause = Math.random() * limit;
      if (performance.now() + pause >= until) throw this.missedDeadline(pointer);
      await sleep(pause);
    }
  }

  /** Settles as `work` does, or rejects at the deadline. */
  private async inTime<R>(work: Promise<R>, pointer: string, until: number): Promise<R> {
    let timer: ReturnType<typeof after>;
    try {
      return await Promise.race([
        work,
        new Promise<never>(
          (_, reject) =>
            (timer = after(Math.max(0, until - performance.now()), () =>
              reject(this.missedDeadline(pointer)),
            )),
        ),
      ]);
    } finally {
      clearTimeout(timer);
    }
  }

  private missedDeadline(pointer: string): SynclineError {
    return new SynclineError(
      408,
      "deadline",
      `the update of ${pointer} in ${this.object.url} wrote nothing before its deadline`,
    );
  }

  private async edit(ops: EditOp[]): Promise<unknown[]> {
    this.requireHub();
    return (await this.wire.edit(this.object.url, ops)).results;
  }

  /** Settles as `work` does, or rejects when the connection is lost. `work` would wait for the next one. */
  private async whileOnline<R>(work: Promise<R>): Promise<R> {
    const state = { isSettled: false };
    const working = work.finally(() => (state.isSettled = true));
    working.catch(() => {});
    while (!state.isSettled) {
      this.requireHub();
      await atMost(LOOK_EVERY, working);
    }
    return working;
  }

  private requireHub(): void {
    if (this.object.ended) throw this.object.ended;
    if (this.wire.link.state !== "connected")
      throw new SynclineError(
        503,
        "unavailable",
        `cannot update ${this.object.url} offline: a conditional write needs the hub`,
      );
  }
}
