/**
 * Replaces corrupt records with intact copies from other replicas, and tracks the blocks whose records have none. A
 * damaged block is forgotten once it is repaired. After a failed attempt, it is in one of these states:
 *
 *   peer unreached  a replica did not respond               retried after RETRY_MS, or when a peer comes back
 *   missing         all responded, and none had a copy      retried after CONFIRM_MS
 *   lost            it was `missing`, and still is          retried like `peer unreached`; reported as a data loss
 *
 * Invariant: a block becomes `lost` only after two attempts in a row in which every other replica responded without an
 * intact copy.
 *
 * Example: a record is corrupt on A and B, and C is down, so A's block is `peer unreached`. When C returns, A fetches
 * the record from it. If C's copy is corrupt too, the block becomes `missing`, and a second later `lost`.
 */

import {
  corruptVersionsAround,
  type DamagedBlock,
  formatVersion,
  MendlogError,
  packItems,
  type RecordSource,
  type Version,
} from '@mendlog/core';
import { framesOf } from '@mendlog/core/quorum';
import { counterSpan, type HealingRate } from '@mendlog/core/repair';
import { type Task, tasksOf } from '@mendlog/transport/tasks';
import type { CommonParts } from '../../peers/common-parts.ts';
import type { PeerConnection } from '../../peers/peer-heartbeats.ts';
import type { Placement } from '../../peers/replica-set-cache.ts';
import { fetchFromReplicas } from './frame-pages.ts';

interface CorruptionRepairOptions extends CommonParts<'runtime' | 'log' | 'store' | 'peers'> {
  readonly placement: Pick<Placement, 'replicaSet'>;
  readonly rate: Pick<HealingRate, 'received' | 'waitMs'>;
  /** Checks the rest of the files in which corruption was found, a block per step. */
  readonly checkSuspects: () => Iterable<unknown>;
  /** Called after each pass. */
  readonly onPass: () => void;
}

const PASS_MS = 500;
/** The wait before a failed repair is tried again. An intact copy may turn up later, with a restored backup. */
const RETRY_MS = 10_000;
/**
 * The wait before missing records are requested again to confirm their loss. The peers may only have removed a record
 * that this node is about to remove too.
 */
const CONFIRM_MS = 1000;
/** The time that a pass spends on checking, and again on repairing. A starting node waits for one pass. */
const WORK_MS = 450;
const BATCH_RECORDS = 4096;

interface FailedRepair {
  readonly atMs: number;
  /**
   * The number of corrupt records left in the block after the attempt. If it has more now, those have not been tried.
   */
  readonly records: number;
  /** `missing`: every peer responded without a copy. `lost`: that has happened twice. */
  readonly state: 'peer unreached' | 'missing' | 'lost';
}

export class CorruptionRepair {
  readonly #options: CorruptionRepairOptions;
  readonly #passes: Task;
  /** The last failed repair of each damaged block, by its ID. */
  #failed = new Map<string, FailedRepair>();
  #peerReturnedMs = 0;
  #repairing: Promise<void> | undefined;

  constructor(options: CorruptionRepairOptions) {
    this.#options = options;
    this.#passes = tasksOf(options.runtime).every('corruption-repair', PASS_MS, () => this.repair());
    options.peers.onAlive(() => {
      this.#peerReturnedMs = options.runtime.now();
    });
  }

  /** Whether no replica has an intact copy of the block's corrupt records. */
  isLost(block: DamagedBlock): boolean {
    return this.#failureOf(block)?.state === 'lost';
  }

  /**
   * Whether repair has nothing more to do for now: no file awaits a check, and each damaged block is lost or waits for
   * a peer.
   */
  get isSettled(): boolean {
    const isDecided = (block: DamagedBlock): boolean => {
      const failed = this.#failureOf(block);
      return failed?.state === 'peer unreached'
        ? failed.atMs > this.#peerReturnedMs
        : failed?.state === 'lost';
    };
    return !this.#hasSuspects && this.#options.store.integrity.damagedBlocks().every(isDecided);
  }

  /** Tries to repair the records that are known to be corrupt. Rejects only if the store cannot be read. */
  repair(): Promise<void> {
    this.#repairing ??= this.#repairAll().finally(() => {
      this.#repairing = undefined;
    });
    return this.#repairing;
  }

  /**
   * Repairs records that the store has just marked as corrupt, and resolves to those of which no replica has an intact
   * copy. Rejects with UNAVAILABLE if any is neither repaired nor known to be lost.
   */
  async resolve(
    partition: string,
    versions: readonly Version[],
    signal: AbortSignal | undefined,
  ): Promise<Version[]> {
    const { runtime, store, placement } = this.#options;
    // A cache may still have what the disk has lost.
    const cached = store.readVersions(partition, versions, Number.POSITIVE_INFINITY);
    if (cached.length > 0)
      await store.apply([packItems(partition, cached)], [], 'repair').catch(() => {
        throw this.#unrepaired(partition, [this.#options.peers.self]);
      });
    let corrupt = [...versions];
    for (
      let isConfirmed = placement.replicaSet(partition).length === 1;
      !this.#areLost(partition, corrupt);
      isConfirmed = true
    ) {
      const { left, unreached } = await this.#fetchIntact(partition, corrupt, 'repair');
      signal?.throwIfAborted();
      this.#logReplaced(partition, corrupt.length - left.length);
      const missing = new Set(left.map(formatVersion));
      corrupt = this.#unreadable(partition, corrupt);
      if (corrupt.some((version) => unreached.length > 0 || !missing.has(formatVersion(version))))
        throw this.#unrepaired(partition, unreached);
      if (isConfirmed || corrupt.length === 0) break;
      await runtime.pause(CONFIRM_MS, signal);
    }
    return corrupt;
  }

  #areLost(partition: string, versions: readonly Version[]): boolean {
    const blocks = this.#options.store.integrity.damagedBlocks().filter((block) => this.isLost(block));
    const lost = corruptVersionsAround(blocks, partition, counterSpan(versions));
    return versions.every((version) => lost.has(formatVersion(version)));
  }

  #unrepaired(partition: string, failed: readonly string[]): MendlogError {
    const why = failed.length === 0 ? '' : `: copying them from ${failed.join(', ')} has failed`;
    const message = `${this.#options.peers.self} has corrupt records of ${partition} that are not repaired yet${why}`;
    return new MendlogError('UNAVAILABLE', message, { details: { isCorrupt: true } });
  }

  /** The versions that the store holds and cannot read. */
  #unreadable(partition: string, versions: readonly Version[]): Version[] {
    const found: Version[] = [];
    for (let at = 0; at < versions.length;) {
      const { unread, reached } = framesOf(this.#options.store, partition, versions.slice(at));
      found.push(...unread);
      at += reached;
    }
    return found;
  }

  #logReplaced(partition: string, records: number, missingFiles: readonly string[] = []): void {
    if (records > 0)
      this.#options.log.warn('corrupt records were replaced from another replica', {
        partition,
        records,
        ...(missingFiles.length > 0 && { missingFiles }),
      });
  }

  /** Stores records that are corrupt on a peer: intact copies from another replica, or else placeholders. */
  async salvage(
    { partition, peer, purgedTo }: { partition: string; peer: PeerConnection; purgedTo: number },
    versions: readonly Version[],
  ): Promise<void> {
    const { left, unreached } = await this.#fetchIntact(partition, versions, { purgedTo });
    if (left.length === 0) return;
    if (unreached.length > 0)
      throw new MendlogError(
        'UNAVAILABLE',
        `${left.length} corrupt records of ${partition} may have an intact copy on ${unreached.join(', ')}`,
      );
    const { placeholders } = await peer.call.peer.placeholders.query({ partition, versions: left });
    await this.#options.store.integrity.applyPlaceholders(partition, placeholders, { purgedTo });
    await this.repair();
  }

  async close(): Promise<void> {
    await this.#passes.close();
    try {
      await this.#repairing;
    } catch {
      // The caller of repair() has the error.
    }
  }

  async #repairAll(): Promise<void> {
    const { runtime, store, rate, log, onPass } = this.#options;
    if (this.#hasSuspects) await this.#checkSuspects();
    const damaged = store.integrity.damagedBlocks();
    const ids = new Set(damaged.map(({ id }) => id));
    this.#failed = new Map([...this.#failed].filter(([id]) => ids.has(id)));
    const [failedBefore, startMs] = [this.#failed.size, runtime.now()];
    const triedMs = (block: DamagedBlock): number =>
      this.isLost(block) ? (this.#failureOf(block)?.atMs ?? 0) : 0;
    const due = damaged
      .filter((block) => this.#isDue(block, startMs))
      .sort((a, b) => triedMs(a) - triedMs(b));
    let retriedRecords = 0;
    for (const [partition, blocks] of batchesOf(due)) {
      const isOver =
        runtime.now() - startMs > WORK_MS ||
        retriedRecords >= BATCH_RECORDS ||
        rate.waitMs(runtime.now()) > 0;
      // @mutation corruption-not-repaired
      if (isOver || this.#passes.isClosed) break;
      const wereLost = blocks.every((block) => this.isLost(block));
      const left = await this.#repairBlocks(partition, blocks);
      // Limit the retries of lost records per pass, so that a large loss does not keep the cluster busy.
      if (wereLost) retriedRecords += left;
    }
    if (this.#failed.size > failedBefore)
      await store.integrity
        .rememberDamaged()
        .catch((error: unknown) => log.debug('could not persist the list of damaged blocks', { error }));
    onPass();
  }

  get #hasSuspects(): boolean {
    return this.#options.store.integrity.suspectPartitions().length > 0;
  }

  async #checkSuspects(): Promise<void> {
    const { runtime, checkSuspects } = this.#options;
    const endMs = runtime.now() + WORK_MS;
    for (const _ of checkSuspects()) {
      await runtime.nextIteration();
      if (runtime.now() > endMs || this.#passes.isClosed) return;
    }
  }

  /** Tries to repair the blocks, and records their new states. Resolves to the number of records still corrupt. */
  async #repairBlocks(partition: string, blocks: readonly DamagedBlock[]): Promise<number> {
    const { runtime, store, placement, peers, log } = this.#options;
    const atMs = runtime.now();
    const hasPeers = placement.replicaSet(partition).some((nodeId) => nodeId !== peers.self);
    const wanted = blocks.map((block) => (hasPeers ? block.versions() : []));
    const missingFiles = store.integrity.missingFiles(blocks);
    const { left, unreached } = await this.#fetchIntact(partition, wanted.flat(), 'repair');
    this.#logReplaced(partition, wanted.flat().length - left.length, missingFiles);
    const isLeft = new Set(left.filter(({ counter }) => counter > store.trimmedTo(partition)));
    let [leftRecords, newlyLost] = [0, 0];
    for (const [i, block] of blocks.entries()) {
      const records = hasPeers
        ? (wanted[i] ?? []).filter((version) => isLeft.has(version)).length
        : block.records;
      if (records === 0) continue;
      const before = this.#failureOf(block)?.state;
      const state = stateAfter(before, unreached.length === 0);
      leftRecords += records;
      if (state === 'lost' && before !== 'lost') newlyLost += records;
      this.#failed.set(block.id, { atMs, records, state });
    }
    if (newlyLost > 0)
      log.warn('corrupt records have no intact copy on any replica', { partition, records: newlyLost });
    return leftRecords;
  }

  #failureOf({ id, records }: DamagedBlock): FailedRepair | undefined {
    const failed = this.#failed.get(id);
    return failed !== undefined && records <= failed.records ? failed : undefined;
  }

  #isDue(block: DamagedBlock, nowMs: number): boolean {
    const failed = this.#failureOf(block);
    if (failed === undefined) return true;
    if (failed.state === 'missing') return nowMs - failed.atMs >= CONFIRM_MS;
    return failed.atMs <= Math.max(nowMs - RETRY_MS, this.#peerReturnedMs);
  }

  #fetchIntact(partition: string, versions: readonly Version[], source: RecordSource) {
    const { runtime, store, rate } = this.#options;
    return fetchFromReplicas(this.#options, { partition, versions }, (frames) => {
      const group = packItems(partition, frames);
      rate.received(group.bytes.length, runtime.now());
      return store.apply([group], [], source);
    });
  }
}

function stateAfter(before: FailedRepair['state'] | undefined, allResponded: boolean): FailedRepair['state'] {
  if (before === 'lost') return 'lost';
  if (!allResponded) return 'peer unreached';
  return before === 'missing' ? 'lost' : 'missing';
}

/** Joins neighbouring small blocks of a partition, so that they share their requests. */
function* batchesOf(blocks: readonly DamagedBlock[]): Generator<[partition: string, blocks: DamagedBlock[]]> {
  let [batch, records]: [DamagedBlock[], number] = [[], 0];
  for (const [i, block] of blocks.entries()) {
    batch.push(block);
    records += block.records;
    if (records < BATCH_RECORDS && blocks[i + 1]?.partition === block.partition) continue;
    yield [block.partition, batch];
    [batch, records] = [[], 0];
  }
}
