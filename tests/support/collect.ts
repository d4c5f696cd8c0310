// Reads a scan, a search or any other asynchronous iterable to its end.

export function all<Item>(items: AsyncIterable<Item>): Promise<Item[]> {
  return Array.fromAsync(items);
}

export async function allValues<Item extends { readonly value?: unknown }>(
  records: AsyncIterable<Item>,
): Promise<Item['value'][]> {
  return (await all(records)).map(({ value }) => value);
}
