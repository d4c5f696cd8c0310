/** Records without an append key, which single nodes store for HTTP, and older clients stored on request. */
import type { Client, WriteOptions, WriteResult } from '@mendlog/client';
import { appendUnkeyed } from '@mendlog/client/internal';

/** Appends JSON values like `appendAll()`, but with append keys only if `hasKeys` is set. */
export function appendJson(
  client: Client,
  partition: string,
  { values, hasKeys, ...options }: { values: readonly unknown[]; hasKeys: boolean } & WriteOptions,
): Promise<WriteResult[]> {
  if (hasKeys) return client.partition(partition).appendAll(values, options);
  return Promise.all(
    values.map((value) => appendUnkeyed(client, { partition, value: JSON.stringify(value), ...options })),
  );
}
