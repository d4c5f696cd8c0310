// Counts the records that match a filter.
import type { Client, QueryOptions } from '@mendlog/client';

export async function countOf(
  client: Pick<Client, 'query'>,
  partitions: string | readonly string[],
  filter: string,
  options?: QueryOptions,
): Promise<number> {
  const { rows } = await client.query(partitions, `${filter} | stats count() n`, options);
  return Number(rows[0]?.n ?? 0);
}
