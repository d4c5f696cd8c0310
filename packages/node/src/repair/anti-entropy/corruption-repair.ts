/** Replaces corrupt records with intact copies from other replicas, and tracks those that have none. */

import {
  formatVersion,
  frameVersion,
  MendlogError,
  packItems,
  type RecordSource,
  type Store,
  type StoreIntegrity,
  type Version,
} from '@mendlog/core';
import { framesOf } from '@mendlog/core/quorum';
import type { Runtime } from '@mendlog/transport/runtime';
import { type Task, tasksOf } from '@mendlog/transport/tasks';
import type { Log } from '../../common/log.js';
import type { PeerConnection, Peers } from '../../peers/peers.js';
import type { Placement } from '../../peers/placement.js';
import type { LostRecords } from '../../protocol/node-status.js';
import { framePages } from './frame-pages.js';

interface CorruptionRepairOptions {
  readonly runtime: Runtime;
  readonly store: Store;
  readonly integrity: StoreIntegrity;
  readonly peers: Peers;
  readonly placement: Pick<Placement, 'replicaSet'>;
  readonly log: Log;
}

const PASS_MS = 500;
/** An intact copy may turn up later, with a restored backup. */
const RETRY_MS = 10_000;
/** Peers may have removed a record that this node is about to remove too, so a loss must be seen twice. */
const CONFIRM_MS = 1000;
const NAMED_MAX = 10;

interface FailedRepair {
  readonly atMs: number;
  /** `missing`: every peer responded without a copy. `lost`: that has happened twice. */
  readonly state: 'peer unreached' | 'missing' | 'lost';
}

export class CorruptionRepair {
  readonly #options: CorruptionRepairOptions;
  readonly #passes: Task;
  /** The last failed repair of each record that the store lists as corrupt. */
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

  /** The records of which no replica has an intact copy; undefined if there are none. */
  get lost(): LostRecords | undefined {
    const lost = this.#corrupt().flatMap(({ partition, versions }) =>
      versions
        .filter((version) => this.#failed.get(nameOf(partition, version))?.state === 'lost')
        .map((version) => ({ partitionId: partition, version: formatVersion(version) })),
    );
    return lost.length === 0 ? undefined : { count: lost.length, first: lost.slice(0, NAMED_MAX) };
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
    const isLost = (version: Version) => this.#failed.get(nameOf(partition, version))?.state === 'lost';
    // A cache may still have what the disk has lost.
    const cached = store.readVersions(partition, versions, Number.POSITIVE_INFINITY);
    if (cached.length > 0)
      await store.apply([packItems(partition, cached)], [], 'repair').catch(() => {
        throw this.#unrepaired(partition, [this.#options.peers.self]);
      });
    let corrupt = [...versions];
    for (
      let isConfirmed = placement.replicaSet(partition).length === 1;
      !corrupt.every(isLost);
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

  #unrepaired(partition: string, failed: readonly string[]): MendlogError {
    const why = failed.length === 0 ? '' : `: copying them from ${failed.join(', ')} has failed`;
    const message = `${this.#options.peers.self} has corrupt records of ${partition} that are not repaired yet${why}`;
    return new MendlogError('UNAVAILABLE', message, { details: { isCorrupt: true } });
  }

  /** Those that the store holds and cannot read. */
  #unreadable(partition: string, versions: readonly Version[]): Version[] {
    const found: Version[] = [];
    for (let at = 0; at < versions.length; ) {
      const { unread, reached } = framesOf(this.#options.store, partition, versions.slice(at));
      found.push(...unread);
      at += reached;
    }
    return found;
  }

  #logReplaced(partition: string, records: number): void {
    if (records > 0)
      this.#options.log.warn('corrupt records were replaced from another replica', { partition, records });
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
    await this.#options.integrity.applyPlaceholders(partition, placeholders, { purgedTo });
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
    const { integrity, log } = this.#options;
    const damaged = this.#corrupt();
    const names = new Set(
      damaged.flatMap(({ partition, versions }) => versions.map((version) => nameOf(partition, version))),
    );
    this.#failed = new Map([...this.#failed].filter(([name]) => names.has(name)));
    const lostBefore = this.lost?.count ?? 0;
    for (const { partition, versions } of damaged) {
      const atMs = this.#options.runtime.now();
      const due = versions.filter((version) => this.#isDue(nameOf(partition, version), atMs));
      // @mutation corruption-not-repaired
      if (due.length === 0 || this.#passes.isClosed) continue;
      const { left, unreached } = await this.#fetchIntact(partition, due, 'repair');
      this.#logReplaced(partition, due.length - left.length);
      let newlyLost = 0;
      for (const version of this.#untrimmed(partition, left)) {
        const before = this.#failed.get(nameOf(partition, version))?.state;
        const state = stateAfter(before, unreached.length === 0);
        if (state === 'lost' && before !== 'lost') newlyLost++;
        this.#failed.set(nameOf(partition, version), { atMs, state });
      }
      if (newlyLost > 0)
        log.warn('corrupt records have no intact copy on any replica', { partition, records: newlyLost });
    }
    if ((this.lost?.count ?? 0) > lostBefore)
      await integrity
        .rememberDamaged()
        .catch((error: unknown) => log.debug('could not persist the list of lost records', { error }));
  }

  #isDue(name: string, nowMs: number): boolean {
    const failed = this.#failed.get(name);
    if (failed === undefined) return true;
    if (failed.state === 'missing') return nowMs - failed.atMs >= CONFIRM_MS;
    return failed.atMs <= Math.max(nowMs - RETRY_MS, this.#peerReturnedMs);
  }

  #corrupt(): { partition: string; versions: Version[] }[] {
    return this.#options.integrity
      .damaged()
      .map(({ partition, versions }) => ({ partition, versions: this.#untrimmed(partition, versions) }));
  }

  /** The store lists a trimmed record as corrupt until it has reclaimed its space. */
  #untrimmed(partition: string, versions: readonly Version[]): Version[] {
    const trimmedTo = this.#options.store.trimmedTo(partition);
    return versions.filter(({ counter }) => counter > trimmedTo);
  }

  async #fetchIntact(
    partition: string,
    versions: readonly Version[],
    source: RecordSource,
  ): Promise<{ left: Version[]; unreached: string[] }> {
    const { store, peers, placement } = this.#options;
    const left = new Map(versions.map((version) => [formatVersion(version), version]));
    const unreached: string[] = [];
    for (const nodeId of placement.replicaSet(partition)) {
      if (nodeId === peers.self) continue;
      try {
        for await (const { frames } of framePages(peers.connectionTo(nodeId), partition, [
          ...left.values(),
        ])) {
          await store.apply([packItems(partition, frames)], [], source);
          for (const frame of frames) left.delete(formatVersion(frameVersion(frame)));
        }
      } catch {
        unreached.push(nodeId);
      }
    }
    return { left: [...left.values()], unreached };
  }
}

function stateAfter(before: FailedRepair['state'] | undefined, allResponded: boolean): FailedRepair['state'] {
  if (before === 'lost') return 'lost';
  if (!allResponded) return 'peer unreached';
  return before === 'missing' ? 'lost' : 'missing';
}

function nameOf(partition: string, version: Version): string {
  return `${partition} ${formatVersion(version)}`;
}
