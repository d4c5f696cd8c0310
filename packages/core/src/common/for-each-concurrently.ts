/** Works through a list with a bounded number of items in progress. */

/**
 * Runs `work` on the items in order, at most `concurrency` at a time. After a failure it starts no more, and rejects
 * once those in progress have finished.
 */
export async function forEachConcurrently<Item>(
  items: readonly Item[],
  concurrency: number,
  work: (item: Item) => Promise<unknown>,
): Promise<void> {
  const failures: unknown[] = [];
  const queue = items.values();
  const drain = async (): Promise<void> => {
    for (const item of queue) {
      if (failures.length > 0) return;
      await work(item).catch((thrown: unknown) => failures.push(thrown));
    }
  };
  await Promise.all(Array.from({ length: Math.min(concurrency, items.length) }, drain));
  if (failures.length > 0) throw failures[0];
}
