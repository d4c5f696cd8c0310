/** Converts the data directory of a stopped node to store format 8, which earlier releases open. */

import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import {
  CONSUMERS_PARTITION,
  frameIsTombstone,
  keyRangeOf,
  keyText,
  LIMITS,
  MendlogError,
  RESTRICTION_PREFIX,
} from '@mendlog/core';
import { lockDataDir } from './data-dir/data-dir-lock.js';
import { flushFolder } from './data-dir/durable-file.js';
import { dataDirError } from './data-dir/make-data-dir.js';
import { LEGACY_FORMAT, readMeta, STORE_FORMAT } from './data-dir/meta-file.js';
import { loadTokens, saveLegacyTokens } from './data-dir/tokens-file.js';
import { freeBytes } from './lmdb/store-error.js';
import { LmdbStore } from './lmdb-store.js';
import type { ArrivalLog } from './log/arrival-log.js';
import { openLog } from './open-log.js';
import { lastArrivalOf } from './packs/addresses.js';
import type { LmdbStoreOptions } from './store-options.js';

/** Entries converted per commit. */
const COMMIT_ENTRIES = 256;
/** Roughly what an entry and its index take for each byte of a log line's frame. */
const EXPANSION = 1.5;

/** Safe to interrupt: meta.json changes last, and until then this release converts the directory back. */
export async function downgradeStore(options: LmdbStoreOptions): Promise<void> {
  const { dataDir, nodeId, onDamage = () => {} } = options;
  await expectNoRestriction(options);
  const lock = lockDataDir(dataDir, { node: nodeId });
  let opened: ArrivalLog | undefined;
  try {
    const { log, meta } = openLog(options, (log) => {
      opened = log;
    });
    if (existsSync(join(dataDir, 'log', 'journal')))
      throw new MendlogError(
        'DISK_FAILED',
        `the journal in ${dataDir} could not be removed; check the disk and try again`,
      );
    if (log.side.membership()?.membership !== undefined)
      throw new MendlogError(
        'BAD_CONFIG',
        `the members of the cluster of ${dataDir} were changed online, which earlier releases cannot follow; use export and import`,
      );
    if (meta.current.sealedSecret !== undefined)
      throw new MendlogError(
        'BAD_CONFIG',
        `the secret of ${dataDir} was added or rotated, which earlier releases cannot follow; use export and import`,
      );
    const waiting = log.side
      .catalog()
      .find(({ options, accepted }) => options.waitFor ?? accepted?.options.waitFor);
    if (waiting !== undefined)
      throw new MendlogError(
        'BAD_CONFIG',
        `the partition ${waiting.partition} waits for a consumer, which earlier releases ignore; configure it without waitFor first`,
      );
    const packs = checkPacks(log, dataDir);
    // The earlier release rebuilds the index. Removing it first frees disk space for the conversion.
    rmSync(join(dataDir, 'index', log.id), { recursive: true, force: true });
    if (existsSync(join(dataDir, 'index'))) flushFolder(join(dataDir, 'index'));
    await downgradeLog(log, packs);
    saveLegacyTokens(dataDir, loadTokens(dataDir, onDamage).tokens);
    meta.update({ format: LEGACY_FORMAT });
  } catch (cause) {
    throw dataDirError(dataDir, cause);
  } finally {
    await opened?.close();
    lock.release();
  }
}

/** Rejects with BAD_CONFIG if a consumer is restricted to certain tokens. */
async function expectNoRestriction(options: LmdbStoreOptions): Promise<void> {
  if (readMeta(options.dataDir).format !== STORE_FORMAT) return;
  const store = LmdbStore.open({ ...options, compresses: false });
  try {
    await store.ready();
    let after: string | undefined;
    do {
      const keys = store.listKeys(
        CONSUMERS_PARTITION,
        keyRangeOf({ prefix: RESTRICTION_PREFIX, after, limit: LIMITS.rangesMax }),
      );
      const names = keys.map((key) => keyText(key.subarray(1)));
      const live = keys.findIndex(
        (key) => !store.readKeys(CONSUMERS_PARTITION, [key], 1).every(frameIsTombstone),
      );
      const [, partition, name] = names[live]?.split('/') ?? [];
      if (name !== undefined)
        throw new MendlogError(
          'BAD_CONFIG',
          `the consumer ${name} of ${partition} is restricted to certain tokens, which earlier releases ignore; run "mendlog consumers unrestrict" first`,
        );
      after = names.at(-1);
    } while (after !== undefined);
  } finally {
    await store.close();
  }
}

/** Returns the numbers of all packs. Throws LOG_DAMAGED or DISK_FULL if they cannot be expanded. */
function checkPacks({ packs: { table } }: ArrivalLog, dataDir: string): number[] {
  const packs = [...table.packs()];
  let bytes = 0;
  for (const pack of packs) {
    const directory = table.directory(pack);
    if (directory === undefined || table.corruptBlocks(directory).length > 0)
      throw new MendlogError(
        'LOG_DAMAGED',
        `a compressed block in ${dataDir} is corrupt; run the node until its scrub has repaired it, and try again`,
      );
    for (const { frameBytes, isLost } of directory.blocks) if (!isLost) bytes += EXPANSION * frameBytes;
  }
  if (bytes > freeBytes(dataDir))
    throw new MendlogError(
      'DISK_FULL',
      `decompressing ${dataDir} needs about ${Math.ceil(bytes / 1e6)} MB of free disk`,
    );
  return packs;
}

/** The log can only be closed afterwards. */
async function downgradeLog(log: ArrivalLog, packed: readonly number[]): Promise<void> {
  const { packs, writer } = log;
  // Latest first, so that what an interruption leaves expanded is compressed again.
  for (const pack of packed.toReversed()) {
    const found = packs.arrivalsOf(pack).map((arrival) => packs.read(arrival));
    if (found.some(({ hasLoss }) => hasLoss))
      throw new MendlogError('LOG_DAMAGED', `pack ${pack} cannot be read`);
    const remove = packs.table.replacing(pack);
    await log.commitUncounted(() => {
      for (const { arrival, entry } of found) if (entry) log.putEntry(arrival, entry.toLegacy(writer));
      log.putPackedTo(Math.max(0, lastArrivalOf(pack - 1)));
      remove();
    });
  }
  for (let arrival = log.nextUnpacked(0); arrival !== undefined; ) {
    const converted = new Map<number, Uint8Array>();
    for (; arrival !== undefined && converted.size < COMMIT_ENTRIES; arrival = log.nextUnpacked(arrival)) {
      const entry = log.readWhole(arrival);
      if (entry?.isLegacy === false) converted.set(arrival, entry.toLegacy(writer));
    }
    await log.commitUncounted(() => {
      for (const [number, bytes] of converted) log.putEntry(number, bytes);
    });
  }
  await log.commitUncounted(() => log.putPackedTo(0));
  log.commitSync(() => log.tables.removeChecksums());
}
