// Typed events. A listener that throws is reported as uncaught and disturbs nobody else.
import { malformed, undisturbed } from "./error.js";
import { valueIn } from "./maps.js";

export class Emitter<Events extends { [name: string]: unknown }> {
  private readonly listeners = new Map<keyof Events, Set<(event: never) => void>>();

  /** `names`: the events of a class that programs use. */
  constructor(private readonly names?: Record<keyof Events, 1>) {}

  /** Calls `listener` for each event of that name until the returned function is called. Throws 400 for an unknown name. */
  on<N extends keyof Events>(name: N, listener: (event: Events[N]) => void): () => void {
    const known = this.names && Object.keys(this.names);
    if (known && !known.includes(name as string))
      throw malformed(`unknown event "${String(name)}": expected one of ${known.join(", ")}`);
    const set = valueIn(this.listeners, name, () => new Set());
    set.add(listener as (event: never) => void);
    return () => void set.delete(listener as (event: never) => void);
  }

  /** Resolves at the next event of that name. */
  once<N extends keyof Events>(name: N): Promise<Events[N]> {
    return new Promise((resolve) => {
      const off = this.on(name, (event) => {
        off();
        resolve(event);
      });
    });
  }

  /** Whether anybody listened. */
  protected emit<N extends keyof Events>(name: N, event: Events[N]): boolean {
    const now = [...(this.listeners.get(name) ?? [])];
    for (const listener of now) undisturbed(() => (listener as (event: Events[N]) => void)(event));
    return now.length > 0;
  }
}
