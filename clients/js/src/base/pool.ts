// Runs asynchronous work on many items, a few at a time.

/** The objects that are read, fetched or sent at a time. */
export const AT_ONCE = 64;

/** Begins `work` for the items in their order. It fails with the first error, and the others go on. */
export async function pooled<T>(
  items: Iterable<T>,
  work: (item: T) => Promise<unknown>,
): Promise<void> {
  const left = [...items].reverse();
  const run = async (): Promise<void> => {
    while (left.length > 0) await work(left.pop()!);
  };
  await Promise.all(Array.from({ length: Math.min(left.length, AT_ONCE) }, run));
}
