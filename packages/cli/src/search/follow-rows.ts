/** `mendlog query -f`: evaluates new records here, as a replica would. */

import type { Client } from '@mendlog/client';
import { loadMatcher } from '@mendlog/merkle';
import { planQuery, type QueryRow, type Reading, readingOf } from '@mendlog/query';
import { type FollowOptions, follow } from './follow.js';

/** A change of a partition's `timeZone` or `logFormat` shows within this time. */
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
    // A tail outlasts the loss of a quorum, which this call does not.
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
