/** `mendlog query -f`: evaluates new records here, as a replica would. */

import type { Client } from '@mendlog/client';
import { loadMatcher } from '@mendlog/merkle';
import { planQuery, type QueryRow, timeZoneNamed } from '@mendlog/query';
import { type FollowOptions, follow } from './follow.js';

/** A change of a partition's `timeZone` shows within this time. */
const ZONE_TTL_MS = 10_000;

export function followRows(
  client: Client,
  options: FollowOptions,
  pages: (limit: number) => AsyncIterable<readonly QueryRow[]>,
): AsyncGenerator<QueryRow[]> {
  const compiled = loadMatcher().compilePlan(planQuery(options.query));
  const zones = new Map<string, { readonly name: string | undefined; readonly untilMs: number }>();
  const zoneOf = async (partition: string): Promise<string | undefined> => {
    const known = zones.get(partition);
    if (known !== undefined && performance.now() < known.untilMs) return known.name;
    // A tail outlasts the loss of a quorum, which this call does not.
    const name = await client
      .partition(partition)
      .details({ signal: options.signal })
      .then(
        (details) => details?.timeZone,
        () => known?.name,
      );
    zones.set(partition, { name, untilMs: performance.now() + ZONE_TTL_MS });
    return name;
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
      const zone = timeZoneNamed(await zoneOf(frames.partition));
      const { positions } = compiled.on(frames.partition, zone).match(frames, { window });
      return positions.length === 0 ? undefined : compiled.rows(frames, zone).rows[0];
    },
  });
}
