/** Opens the components of a store and wires them together. */

import { join } from 'node:path';
import { ArrivalListeners, LIMITS, type PartitionHandover } from '@mendlog/core';
import type { OpenMeta } from './data-dir/open-meta.js';
import { Fingerprints } from './fingerprints.js';
import type { GoneRecords } from './index/change-writer.js';
import { IndexFollower } from './index/index-follower.js';
import { markForRebuild, openFollowedIndex } from './index/open-index.js';
import type { VersionIndex } from './index/version-index.js';
import { DiskDamage } from './integrity/disk-damage.js';
import { LostRanges } from './integrity/lost-ranges.js';
import type { DiskWatch } from './lmdb/disk-watch.js';
import type { ArrivalLog } from './log/arrival-log.js';
import { recordAt } from './log/located-record.js';
import { openLog } from './open-log.js';
import { Packer } from './packs/packer.js';
import type { Partitions } from './partitions.js';
import { RecordReader } from './reads/record-reader.js';
import { TailReader } from './reads/tail-reader.js';
import { handoverOf } from './removal/handover.js';
import { Purges } from './removal/purges.js';
import { Watermarks } from './removal/raise-watermarks.js';
import { RetriedAppends, retriedOf } from './removal/trimmed-retries.js';
import { StoreLineage } from './store-lineage.js';
import type { LmdbStoreOptions } from './store-options.js';
import { LogCommits } from './writes/log-commits.js';
import { RecordWrites } from './writes/record-writes.js';

export interface StoreParts {
  readonly meta: OpenMeta;
  readonly lineage: StoreLineage;
  readonly fingerprints: Fingerprints;
  /** Resolves when the purges that a crash interrupted are finished. */
  readonly ready: Promise<unknown>;
  readonly watch: DiskWatch;
  readonly log: ArrivalLog;
  readonly index: VersionIndex;
  readonly follower: IndexFollower;
  readonly packer: Packer;
  readonly partitions: Partitions;
  readonly reader: RecordReader;
  readonly tail: TailReader;
  readonly damage: DiskDamage;
  readonly listeners: ArrivalListeners;
  readonly commits: LogCommits;
  readonly writes: RecordWrites;
  readonly watermarks: Watermarks;
  readonly handover: PartitionHandover;
}

interface OpeningOptions {
  /** Collects the opened environments. The caller closes them if this throws. */
  readonly opened: Set<ArrivalLog | VersionIndex>;
  /** Throws CLOSED if the store is closed. */
  readonly checkOpen: () => void;
}

const NOTHING_GONE: GoneRecords = { trimmedTo: 0, purgedTo: 0, isPurged: () => false, hasDamaged: false };

/** Throws LOG_DAMAGED only for recognized corruption. */
export function openParts(options: LmdbStoreOptions, { opened, checkOpen }: OpeningOptions): StoreParts {
  const { dataDir, kernel, onDamage, overlayBytesMax = LIMITS.overlayBytesMax } = options;
  const { meta, log, partitions, watch, onLoss } = openLog(options, (log) => opened.add(log));
  const indexes = join(dataDir, 'index');
  const damage = new DiskDamage({ log, partitions, kernel, indexPath: join(indexes, log.id) });
  const lostRanges = new LostRanges(partitions);
  const { index, follower, lost } = openFollowedIndex({
    path: indexes,
    logId: log.id,
    index: {
      kernel,
      watch,
      frameOf: (id, record) => damage.intactFrame(id, record),
      packed: {
        has: (arrival) => log.packs.has(arrival),
        entryOf: (arrival, id) => log.peekPartition(arrival, id),
        onLost: (id, range) => lostRanges.add(id, range),
      },
      goneOf: (id) => partitions.byId(id) ?? NOTHING_GONE,
      onCorrupt: (what) => damage.mark({ kind: 'index', what }),
      onDoubt: () => damage.mark({ kind: 'index', what: 'the disk failed to flush the index' }),
    },
    followerOf: (index) =>
      new IndexFollower({
        log,
        index,
        overlayBytesMax,
        checkKeyed: (id, run) => {
          for (let place = run.from; place < run.to; place++) {
            if (!run.entry.hasKey(place)) continue;
            const record = recordAt(run, place);
            if (damage.intactFrame(id, record) === undefined)
              partitions.byId(id)?.damaged.add(record.version);
          }
        },
        keepTrimmed: (state, appends) => retried.keep(state, retriedOf(appends)),
      }),
    isOutdated({ index, lost }) {
      const isAhead = index.applied > log.lastArrival;
      if (isAhead) onLoss('the log has lost its last commits');
      if (lost.length === 0 || !partitions.logged().some(({ purgedTo }) => purgedTo > 0)) return isAhead;
      // The lost records may be below a purge watermark, where peers would treat them as deleted.
      markForRebuild(index.path);
      log.commitSync(() => log.tables.resetPurges(() => true));
      for (const { name, partition } of log.partitions()) partitions.get(name)?.load(partition);
      return true;
    },
    onOpened: (index) => opened.add(index),
    onDamage,
  });
  // Renew the store ID before removing the entries, or a crash in between would hide the loss.
  if (lost.length > 0) onLoss(`${lost.length} entries of the log are lost, and their records are unknown`);
  for (const arrival of lost) log.setAside(arrival, join(dataDir, 'set-aside'));
  partitions.own(meta.current.storeId);
  const flushed = loadIndexed(partitions, { log, index });
  lostRanges.start(index, follower);
  const reader = new RecordReader({ log, index, kernel, flushed });
  const lineage = new StoreLineage({ meta, log, partitions, flushed: () => reader.flushed });
  const fingerprints = new Fingerprints(partitions, reader, kernel);
  const tail = new TailReader({
    storeId: () => lineage.storeId,
    log,
    kernel,
    partitions,
    index,
    reader,
    checkOpen,
  });
  const listeners = new ArrivalListeners();
  const arrivalEnd = () => tail.end(reader.flushed);
  const packer = new Packer({
    log,
    index,
    follower,
    partitions,
    flushed: () => reader.flushed,
    isAutomatic: options.compresses ?? false,
    onFailure: options.onCompressionFailure,
  });
  const commits = new LogCommits({
    log,
    follower,
    packer,
    reader,
    damage,
    listeners,
    fingerprints,
    arrivalEnd,
  });
  const settled = () => commits.settled();
  const retried: RetriedAppends = new RetriedAppends({ log, index, follower, settled, kernel });
  const purges = new Purges({
    log,
    index,
    follower,
    settled,
    keyOf: (id, entry, place) => {
      const isIntact = damage.intactFrame(id, recordAt({ arrival: 0, entry }, place)) !== undefined;
      return isIntact ? entry.key(place).key : undefined;
    },
  });
  for (const state of partitions.all()) {
    retried.open(state);
    void follower.clean(state);
  }
  // If this fails, as on a full disk, the next purge finishes the removal.
  const ready = Promise.allSettled(partitions.logged().map((state) => purges.remove(state)));
  const writes = new RecordWrites({
    partitions,
    commits,
    follower,
    packer,
    index,
    reader,
    kernel,
    checkOpen,
  });
  const watermarks = new Watermarks({ log, partitions, commits, follower, retried, purges, checkOpen });
  return {
    meta,
    lineage,
    fingerprints,
    ready,
    watch,
    log,
    index,
    follower,
    packer,
    partitions,
    reader,
    tail,
    damage,
    listeners,
    commits,
    writes,
    watermarks,
    handover: handoverOf({ log, index, follower, partitions, commits, checkOpen }),
  };
}

/** Loads the indexed state of each partition. Returns the highest arrival number ever assigned. */
function loadIndexed(
  partitions: Partitions,
  { log, index }: { log: ArrivalLog; index: VersionIndex },
): number {
  let arrival = Math.max(index.applied, log.lastArrival);
  for (const state of partitions.all()) {
    const indexed = index.partition(state.id);
    state.indexed(indexed);
    // Include entries since removed from the log, so that no number is reused.
    arrival = Math.max(arrival, indexed.applied);
  }
  return arrival;
}
