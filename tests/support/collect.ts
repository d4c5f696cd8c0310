// Reads a scan, a search or any other asynchronous iterable to its end.

export async function all<Item>(items: AsyncIterable<Item>): Promise<Item[]> {
  const found: Item[] = [];
  for await (const item of items) found.push(item);
  return found;
}

export async function allValues<Item extends { readonly value?: unknown }>(
  records: AsyncIterable<Item>,
): Promise<Item['value'][]> {
  return (await all(records)).map(({ value }) => value);
}
