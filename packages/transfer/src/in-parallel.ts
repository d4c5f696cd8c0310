/** Runs work on up to `width` items at a time. After a failure it starts no more, and waits for those in flight. */
export async function inParallel<Item>(
  items: readonly Item[],
  width: number,
  work: (item: Item) => Promise<void>,
): Promise<void> {
  const failures: unknown[] = [];
  let next = 0;
  const worker = async (): Promise<void> => {
    while (next < items.length && failures.length === 0)
      await work(items[next++] as Item).catch((thrown: unknown) => void failures.push(thrown));
  };
  await Promise.all(Array.from({ length: width }, worker));
  if (failures.length > 0) throw failures[0];
}
