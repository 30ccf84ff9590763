// Locks by name within one process.

export class Locks {
  /** By name: resolves when the last holder so far has released it. */
  private readonly released = new Map<string, Promise<void>>();

  /** Waits for the lock, and resolves to its release. */
  async acquire(name: string): Promise<() => void> {
    const earlier = this.released.get(name);
    let release!: () => void;
    const own = new Promise<void>((resolve) => (release = resolve));
    this.released.set(name, own);
    await earlier;
    return () => {
      if (this.released.get(name) === own) this.released.delete(name);
      release();
    };
  }
}
