/** Opens the parts of a store that lie in its folder, and puts them together. */
import { join } from 'node:path';
import { ArrivalListeners, type DigestKernel, LIMITS } from '@mendlog/core';
import { partitionKey } from '@mendlog/merkle';
import { flushNames } from './data-folder/durable-file.js';
import {
  checkLogIsSame,
  checkLogIsThere,
  ensureMeta,
  JOURNAL_FORMAT,
  metaOfLog,
  metaOfSecret,
  noteJournal,
} from './data-folder/meta.js';
import type { GoneRecords } from './index/change-writer.js';
import { IndexFollower } from './index/index-follower.js';
import { openFollowedIndex } from './index/open-index.js';
import type { VersionIndex } from './index/version-index.js';
import { DiskDamage } from './integrity/disk-damage.js';
import { type DiskTrouble, DiskWatch } from './lmdb/disk-watch.js';
import { ArrivalLog } from './log/arrival-log.js';
import { recordAt } from './log/located-record.js';
import { Partitions } from './partitions.js';
import { RecordReader } from './reads/record-reader.js';
import { TailReader } from './reads/tail-reader.js';
import { Purges } from './removal/purges.js';
import { RetriedAppends, retriedOf } from './removal/retried-appends.js';
import { Watermarks } from './removal/watermarks.js';
import { LogCommits } from './writes/log-commits.js';
import { RecordWrites } from './writes/record-writes.js';

export interface LmdbStoreOptions {
  readonly dataDir: string;
  readonly nodeId: string;
  readonly kernel: DigestKernel;
  readonly secret: Uint8Array;
  /** Where the node listens, for whoever finds its folder in use. */
  readonly address?: string | undefined;
  /** Bytes of records that are flushed and not indexed yet, at which writes wait; LIMITS.overlayBytesMax unless told. */
  readonly overlayBytesMax?: number;
  /** Told what is found of damage when the store opens, in a sentence. */
  readonly onDamage?: (what: string) => void;
  /** Told when the disk begins to refuse writes, and, with undefined, when it takes them again. */
  readonly onDiskTrouble?: (trouble: DiskTrouble | undefined) => void;
  /** Told why the journal could not be written or removed. Commits go to LMDB for a while. */
  readonly onJournalFailure?: (cause: unknown) => void;
}

export interface StoreParts {
  readonly storeId: string;
  readonly watch: DiskWatch;
  readonly log: ArrivalLog;
  readonly index: VersionIndex;
  readonly follower: IndexFollower;
  readonly partitions: Partitions;
  readonly reader: RecordReader;
  readonly tail: TailReader;
  readonly damage: DiskDamage;
  readonly listeners: ArrivalListeners;
  readonly commits: LogCommits;
  readonly writes: RecordWrites;
  readonly watermarks: Watermarks;
}

interface OpeningOptions {
  /** What is opened; whoever called closes it where this throws. */
  readonly opened: Set<ArrivalLog | VersionIndex>;
  /** Throws CLOSED when the store is. */
  readonly checkOpen: () => void;
}

const NOTHING_GONE: GoneRecords = { trimmedTo: 0, purgedTo: 0, isPurged: () => false, hasDamaged: false };

/** Throws LOG_DAMAGED for damage that was recognised, and for nothing else. */
export function openParts(options: LmdbStoreOptions, { opened, checkOpen }: OpeningOptions): StoreParts {
  const { dataDir, nodeId, kernel, secret, onDamage, overlayBytesMax = LIMITS.overlayBytesMax } = options;
  const meta = metaOfSecret(dataDir, ensureMeta(dataDir, nodeId), { kernel, secret });
  checkLogIsThere(dataDir, meta);
  const watch = new DiskWatch(options.onDiskTrouble);
  const log = new ArrivalLog(join(dataDir, 'log'), kernel, {
    watch,
    onJournalFailure: options.onJournalFailure,
    noteJournal: (isThere) => noteJournal(dataDir, isThere),
  });
  opened.add(log);
  checkLogIsSame(dataDir, meta, log.id);
  const setAside = join(dataDir, 'set-aside');
  log.recover({
    setAside,
    isExpected: meta.format === JOURNAL_FORMAT,
    onLoss: () => {
      metaOfLog(dataDir, { logId: log.id, isPartLost: true });
      onDamage?.('the journal is damaged or missing: some of the last records may be lost');
    },
  });
  const partitions = new Partitions(log.partitions(), (partition) => partitionKey(kernel, secret, partition));
  const indexes = join(dataDir, 'index');
  const damage = new DiskDamage({ log, partitions, kernel, indexPath: join(indexes, log.id) });
  const { index, follower, lost } = openFollowedIndex({
    path: indexes,
    logId: log.id,
    index: {
      kernel,
      watch,
      frameOf: (id, record) => damage.soundFrame(id, record),
      goneOf: (id) => partitions.byId(id) ?? NOTHING_GONE,
      onDoubt: () => damage.mark({ kind: 'index', what: 'the disk has not flushed it' }),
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
            if (damage.soundFrame(id, record) === undefined) partitions.byId(id)?.damaged.add(record.version);
          }
        },
        keepTrimmed: (state, appends) => retried.keep(state, retriedOf(appends)),
      }),
    onOpened: (index) => opened.add(index),
    onDamage,
  });
  // The meta names the log once that cannot be lost with its folders: before anything is acknowledged.
  if (meta.logId !== log.id) flushNames(join(dataDir, 'log'));
  // The store id first: were the entries gone already, a store that dies here would not know what it lost.
  const { storeId } = metaOfLog(dataDir, { logId: log.id, isPartLost: lost.length > 0 });
  for (const arrival of lost) log.setAside(arrival, setAside);
  if (lost.length > 0) onDamage?.(`${lost.length} entries of the log are lost, of unknown records`);

  partitions.own(storeId);
  const flushed = takeUpIndexed(partitions, { log, index });
  const reader = new RecordReader({ log, index, kernel, flushed });
  const tail = new TailReader({ storeId, log, kernel, stateOf: (id) => partitions.byId(id) });
  const listeners = new ArrivalListeners();
  const arrivalEnd = () => tail.end(reader.flushed);
  const commits = new LogCommits({ log, follower, reader, damage, listeners, arrivalEnd });
  const settled = () => commits.settled();
  const retried: RetriedAppends = new RetriedAppends({ log, index, follower, settled, kernel });
  const purges = new Purges({
    log,
    index,
    follower,
    settled,
    keyOf: (id, entry, place) => {
      const isSound = damage.soundFrame(id, recordAt({ arrival: 0, entry }, place)) !== undefined;
      return isSound ? entry.key(place).key : undefined;
    },
  });
  for (const state of partitions.all()) {
    retried.open(state);
    void follower.clean(state);
    // Where that fails, as on a full disk, the next purge does it.
    void purges.remove(state).catch(() => undefined);
  }
  const writes = new RecordWrites({ partitions, commits, follower, index, reader, kernel, checkOpen });
  const watermarks = new Watermarks({ log, partitions, commits, follower, retried, purges, checkOpen });
  return {
    storeId,
    watch,
    log,
    index,
    follower,
    partitions,
    reader,
    tail,
    damage,
    listeners,
    commits,
    writes,
    watermarks,
  };
}

/** Tells the partitions what the index has of them. Returns the highest arrival number that was ever given out. */
function takeUpIndexed(
  partitions: Partitions,
  { log, index }: { log: ArrivalLog; index: VersionIndex },
): number {
  let arrival = Math.max(index.applied, log.lastArrival);
  for (const state of partitions.all()) {
    const indexed = index.partition(state.id);
    state.indexed(indexed);
    // Also above what was removed from the log since: no number is given out twice.
    arrival = Math.max(arrival, indexed.applied);
  }
  return arrival;
}
