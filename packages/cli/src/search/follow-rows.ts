/** `mendlog query -f`: evaluates the query on each new record in this process, as a replica would. */

import type { Client } from '@mendlog/client';
import { planQuery, type QueryRow, type Reading, readingOf } from '@mendlog/query';
import { loadMatcher } from '@mendlog/query/matcher';
import { type FollowOptions, follow } from './follow.js';

/** How long a partition's `timeZone` and `logFormat` are cached, and so how soon a change takes effect. */
const READING_TTL_MS = 10_000;

export function followRows(
  client: Client,
  options: FollowOptions,
  pages: (limit: number) => AsyncIterable<readonly QueryRow[]>,
): AsyncGenerator<QueryRow[]> {
  const compiled = loadMatcher().compilePlan(planQuery(options.query));
  const readings = new Map<string, { readonly reading: Reading; readonly untilMs: number }>();
  const currentReading = async (partition: string): Promise<Reading> => {
    const known = readings.get(partition);
    if (known !== undefined && performance.now() < known.untilMs) return known.reading;
    // A tail keeps working without a quorum, but details() does not, so fall back to the cached or default settings.
    const reading = await client
      .partition(partition)
      .details({ signal: options.signal })
      .then(readingOf, () => known?.reading ?? readingOf());
    readings.set(partition, { reading, untilMs: performance.now() + READING_TTL_MS });
    return reading;
  };
  return follow<QueryRow>(client, options, {
    async *newest(limit) {
      for await (const rows of pages(limit))
        for (const row of rows)
          yield {
            item: row,
            partition: String(row._partition),
            version: String(row._version),
            bytes: JSON.stringify(row).length,
          };
    },
    async select(frames, window) {
      const reading = await currentReading(frames.partition);
      const { positions } = compiled.on(frames.partition, reading).match(frames, { window });
      return positions.length === 0 ? undefined : compiled.rows(frames, reading).rows[0];
    },
  });
}
