/** Writes a store as an uncompressed log of store format 8 or 10. The earlier release builds its index from that. */

import { join } from 'node:path';
import { type DigestKernel, MendlogError, type StoredHintBatch } from '@mendlog/core';
import type { RootDatabase } from 'lmdb';
import { textOfKey } from '../bytes/key-text.js';
import { flushFile } from '../data-dir/durable-file.js';
import { CHECKED_FORMAT, type StoreMeta } from '../data-dir/meta-file.js';
import { arrivalAt } from '../engine/blocks/positions.js';
import {
  type BinaryTable,
  binaryTable,
  type LoggedPartition,
  writeMetadata,
} from '../legacy/legacy-tables.js';
import {
  type Checksum,
  consecutive,
  decodeEntry,
  encodeEntry,
  logChecksum,
  numberKey,
} from '../legacy/log-entry.js';
import { type HintKey, storedHint } from '../legacy/stored-hint.js';
import { openLmdb } from '../lmdb/open-lmdb.js';
import type { LmdbStore } from '../store/lmdb-store.js';

type HashedRecord = Parameters<typeof encodeEntry>[0][number];

const COMMIT_BYTES = 32 * 1024 ** 2;
/** The memory overhead of a buffered record, in addition to its frame. */
const RECORD_BYTES = 300;
const PAGE_HINTS = 64;

/** Writes and flushes the old-format log. Resolves to the number of records that were corrupt in the store. */
export async function writeLegacyLog(
  store: LmdbStore,
  path: string,
  { meta, kernel }: { meta: StoreMeta; kernel: DigestKernel },
): Promise<number> {
  const root = openLmdb(path);
  let corrupt: number;
  try {
    const checksum = logChecksum(kernel, meta.logId ?? '');
    const ids = new Map(store.partitions().map(({ partition }, i) => [partition, i + 1]));
    corrupt = writeEntries(root, store, { ids, checksum });
    writeHints(root, store, checksum);
    writeMetadata(root, metadataOf(store, meta, ids), meta.format === CHECKED_FORMAT);
  } finally {
    await root.close();
  }
  flushFile(join(path, 'data.mdb'));
  return corrupt;
}

/**
 * Writes all records as log entries, one per arrival number. An entry may get records from blocks that are far apart,
 * so each commit merges its records into the entries that earlier commits have written. Returns the number of corrupt
 * records.
 */
function writeEntries(
  root: RootDatabase,
  store: LmdbStore,
  { ids, checksum }: { ids: ReadonlyMap<string, number>; checksum: Checksum },
): number {
  const table = binaryTable(root, 'entries') as BinaryTable;
  const byPosition = (a: HashedRecord, b: HashedRecord): number => a.position - b.position;
  const waiting: HashedRecord[] = [];
  const commit = (): void =>
    root.transactionSync(() => {
      for (const [arrival, records] of consecutive(waiting.splice(0).sort(byPosition), ({ position }) =>
        arrivalAt(position),
      )) {
        const stored = table.getBinary(numberKey(arrival));
        const earlier = stored === undefined ? [] : decodeEntry(stored, arrival, checksum);
        if (earlier === undefined)
          throw new MendlogError('DISK_FAILED', 'an entry of the new log is corrupt');
        table.putSync(numberKey(arrival), encodeEntry([...earlier, ...records].sort(byPosition), checksum));
      }
    });
  let [bytes, corrupt] = [0, 0];
  for (const { partition, records, corruptRecords } of store.dump()) {
    corrupt += corruptRecords;
    for (const { position, frame, tag } of records) {
      waiting.push({ partitionId: ids.get(partition) as number, position, frame, tag });
      bytes += frame.length + RECORD_BYTES;
    }
    if (bytes < COMMIT_BYTES) continue;
    commit();
    bytes = 0;
  }
  commit();
  return corrupt;
}

function writeHints(root: RootDatabase, store: LmdbStore, checksum: Checksum): void {
  const table = root.openDB({ name: 'hints' });
  for (const target of store.hintTargets())
    root.transactionSync(() => {
      for (let after: number | undefined = 0; after !== undefined; ) {
        const hints: StoredHintBatch[] = store.hints({ target, after, limit: PAGE_HINTS });
        for (const hint of hints) {
          const key: HintKey = [target, hint.sequence];
          // Keep a corrupt hint marked as corrupt, by giving it a checksum that cannot match.
          table.putSync(key, {
            ...storedHint(key, hint, checksum),
            ...(hint.isDamaged && { payloadChecksum: Buffer.of(0) }),
          });
        }
        after = hints.at(-1)?.sequence;
      }
    });
}

function metadataOf(
  store: LmdbStore,
  meta: StoreMeta,
  ids: ReadonlyMap<string, number>,
): Parameters<typeof writeMetadata>[1] {
  const { lastArrival, changes, nextHint, partitionChangedMs } = store.counters;
  const summaries = store.partitions();
  return {
    meta: Object.entries({
      id: meta.logId,
      node: meta.nodeId,
      'secret check': meta.secretCheck,
      'last arrival': String(lastArrival),
      // The earlier formats count each arrival as a change.
      changes: String(changes - lastArrival),
      'partition changed': String(partitionChangedMs),
    }),
    partitions: summaries.map(
      ({ partition, head, trimmedTo, fencedTo, purgedTo }): [string, LoggedPartition] => {
        const key = store.handover.highestTrimmedKey(partition);
        const [id, fence] = [ids.get(partition) as number, { counter: fencedTo, storeId: meta.storeId }];
        return [
          partition,
          {
            id,
            trimmedTo,
            head,
            fence,
            purgedTo,
            dropped: { counter: 0, arrival: 0 },
            ...(key && { forgottenTo: textOfKey(key, 0, key.length) }),
          },
        ];
      },
    ),
    retried: summaries
      .map(({ partition }) => [partition, store.retriedAppends(partition)] as const)
      .filter(([, claims]) => claims.length > 0),
    catalog: store.catalog().map((slot) => [slot.partition, slot]),
    jobs: store.jobs().map((job) => [job.id, job]),
    corrupt: store.integrity.damaged().map(({ partition, versions }) => [partition, versions]),
    layout: Object.entries({ layout: store.layout(), membership: store.membership() }),
    votes: [['note', store.voteNote()]],
    runs: [['all', store.document('history', 'runs')]],
    peers: [['all', store.lineage.seenPositions()]],
    counters: [['next hint', nextHint]],
  };
}
