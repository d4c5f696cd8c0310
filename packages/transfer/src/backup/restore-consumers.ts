/** Restores the keys of the consumers' partition. See the nodes' consumer-store.ts for their layout. */

import { textCodec } from '@mendlog/client';
import { forEachConcurrently, readFrame } from '@mendlog/core';
import { CONSUMERS_PARTITION, RESTRICTION_PREFIX } from '@mendlog/core/extensions';
import { type Cursor, storedCursor } from '@mendlog/transport/tail';
import { PartitionSource } from '../cluster/partition-source.ts';
import { readChunk } from './chunks.ts';
import type { BackedUpPartition, Manifest } from './manifest.ts';
import type { RestoreParts } from './partition-loader.ts';

interface Progress {
  readonly generation: string;
  readonly cursor?: Cursor | undefined;
  readonly position: number;
  readonly state?: string | undefined;
  readonly startsAfter?: number | undefined;
  readonly sinceMs?: number | undefined;
  readonly principal?: string | undefined;
}

const PARALLEL_PUTS = 64;

/**
 * Restores the consumers, or with `only` those of one partition, and resolves to warnings. Call it after the records
 * have been restored: a cursor skips older records that arrive before it has caught up.
 */
export async function restoreConsumers(
  manifest: Manifest,
  { client, calls, store }: RestoreParts,
  only?: { readonly partition: string; readonly into: string },
): Promise<string[]> {
  const stored = new Map<string, string>();
  for (const chunk of manifest.consumers.filter(({ hasIdempotencyKeys }) => !hasIdempotencyKeys))
    for (const { key = '', value } of (await readChunk(store, chunk)).map(readFrame))
      stored.set(key, Buffer.from(value).toString());
  const partitions = new Map(manifest.partitions.map((partition) => [partition.name, partition]));
  const internal = client.partition(CONSUMERS_PARTITION, { codec: textCodec });
  const put = (key: string, value: string) =>
    calls.retried(() => internal.put(key, value, { consistency: 'QUORUM' }));
  const warnings: string[] = [];
  await forEachConcurrently([...stored], PARALLEL_PUTS, async ([storedKey, value]) => {
    const path = storedKey.split('/');
    const [kind, source = '', name = ''] = path;
    // The workers of a consumer over patterns are not those of the restored cluster.
    if (kind === 'pattern' && only === undefined)
      await put(storedKey, JSON.stringify({ ...JSON.parse(value), workers: [] }));
    if (kind === 'pattern' || source === '' || (only !== undefined && source !== only.partition)) return;
    const partition = only?.into ?? source;
    const key = path.with(1, partition).join('/');
    // A cluster in use keeps the consumers and restrictions that it has.
    if (only !== undefined && (await calls.retried(() => internal.get(key, { consistency: 'QUORUM' }))))
      return;
    if (kind === 'imported') await put(key, value);
    if (key.startsWith(RESTRICTION_PREFIX))
      await calls.retried(() => client.consumers.restrict(partition, name, { tokens: JSON.parse(value) }));
    // A consumer over patterns has only progress.
    if (kind !== 'consumer' && (kind !== 'progress' || stored.has(`consumer/${source}/${name}`))) return;
    const start: Progress = JSON.parse(value);
    const committed: Progress = JSON.parse(stored.get(`progress/${source}/${name}`) ?? value);
    const latest = committed.generation === start.generation ? committed : start;
    const progress = { ...latest, cursor: storedCursor(latest.cursor) };
    if (mayMissDeletes(progress, partitions.get(source)))
      warnings.push(
        `the consumer ${name} of ${partition} may miss deletes that were purged before the backup`,
      );
    const { head } = await new PartitionSource(calls, partition).describe();
    await put(
      key,
      JSON.stringify(progressUpTo(head, only === undefined ? progress : withoutPlaces(progress))),
    );
  });
  return warnings.sort();
}

/**
 * Caps all counters in a consumer's progress at the restored partition's head. A restored partition ends at its last
 * record, and uses the counters of dropped or purged ones above that again. The consumer must not count those as seen,
 * or it would show no lag and report no gap for them.
 */
function progressUpTo(
  head: number,
  { generation, cursor, position, state, startsAfter, sinceMs, principal }: Progress,
): Progress {
  const capped = (counter = 0): number => Math.min(counter, head);
  return {
    generation,
    sinceMs,
    principal,
    state,
    position: capped(position),
    startsAfter: startsAfter && capped(startsAfter),
    cursor: cursor && {
      ...cursor,
      counter: capped(cursor.counter),
      trimmedTo: capped(cursor.trimmedTo),
      purgedTo: capped(cursor.purgedTo),
    },
  };
}

/**
 * Invalidates a cursor's per-replica positions. They may name stores of this very cluster, but they are positions in
 * the original partition, not in the restored one.
 */
function withoutPlaces({ cursor, ...progress }: Progress): Progress {
  const places = cursor?.places.slice(0, 1).map((place) => ({ ...place, store: 0 })) ?? [];
  return { ...progress, state: undefined, cursor: cursor && { ...cursor, places } };
}

/** Whether a purge had overtaken the consumer. The restored cluster does not know of that purge, so it reports no gap. */
function mayMissDeletes({ cursor }: Progress, partition: BackedUpPartition | undefined): boolean {
  const { trimmedTo = 0, purgedTo = 0 } = partition ?? {};
  return cursor !== undefined && purgedTo > Math.max(trimmedTo, cursor.counter, cursor.purgedTo ?? 0);
}
