/**
 * Checks I12: retention removes a live, acknowledged record only if enough newer ones are live, or if it is old enough
 * by true time, whatever the clocks of some nodes say.
 *
 * The retention leader decides while clients write, delete and configure. So a trim may be justified by any record that
 * was live, and any setting that was current, at some time since the leader's pass began.
 */
import { compareVersions } from '@mendlog/core';
import type { Retention } from '@mendlog/core/extensions';
import type { Cluster } from '../cluster/cluster.ts';
import { type Disk, recordName } from '../cluster/disk.ts';
import type { CatalogMonitor } from './catalog-monitor.ts';
import { Monitor } from './monitor.ts';
import { compareClaims, type LedgerRecord, type RecordLedger } from './record-ledger.ts';

/** How far correct clocks, and what nodes report of them, may be from true time. */
export const SKEW_MS_MAX = 1600;

/** Tracks how far one kind of retention has trimmed each partition. */
export abstract class TrimMonitor extends Monitor {
  protected readonly catalog: CatalogMonitor;
  readonly #trimmedTo = new Map<string, number>();

  constructor(cluster: Cluster, ledger: RecordLedger, catalog: CatalogMonitor) {
    super(cluster, ledger);
    this.catalog = catalog;
  }

  protected trimmed(partition: string, counter: number): void {
    this.#trimmedTo.set(partition, Math.max(counter, this.trimmedTo(partition)));
  }

  protected trimmedTo(partition: string): number {
    return this.#trimmedTo.get(partition) ?? 0;
  }

  protected live(partition: string): LedgerRecord[] {
    return this.ledger.live(partition, this.trimmedTo(partition));
  }

  protected lost(partition: string): LedgerRecord[] {
    const replicas = this.cluster.replicasOf(partition);
    return this.live(partition).filter((record) => !replicas.every(({ disk }) => disk.holds(record)));
  }
}

export class RetentionMonitor extends TrimMonitor {
  /**
   * Called when a retention pass begins. The returned function is called before each trim of the pass, and checks it.
   */
  passing(leader: Disk, partition: string): (counter: number) => void {
    const { world } = this.cluster;
    const beganMs = world.scheduler.nowMs;
    const entries = this.catalog.entriesFromNow(partition);
    return (counter) => {
      world.count('retention trim');
      // An operator may have trimmed or dropped records too.
      const trimmedTo = leader.flushed.trimmedTo(partition);
      const live = this.live(partition).filter(({ version }) => version.counter > trimmedTo);
      const unseen = live.find((record) => record.acknowledgedMs < beganMs && !leader.holds(record));
      if (unseen !== undefined)
        world.violated('I12', `a leader trims without knowing of ${recordName(unseen)}`, partition);
      const { fencedTo = 0 } = leader.contents.partitions.get(partition) ?? {};
      if (counter > fencedTo && entries().every(({ options }) => options.waitFor !== undefined))
        world.violated('I21', `${partition} waits for a consumer, and is trimmed above its fence`, partition);
      const limits = entries().flatMap(({ options }) => options.retention ?? []);
      for (const record of live.filter(({ version }) => version.counter <= counter)) {
        const newer = this.#countNewer(record, beganMs);
        const ageMs = Math.round(world.trueMs - record.writtenMs);
        const isExceeded = ({
          maxRecords = Number.POSITIVE_INFINITY,
          maxAgeMs = Number.POSITIVE_INFINITY,
        }: Retention): boolean => newer >= maxRecords || ageMs >= maxAgeMs - SKEW_MS_MAX;
        if (limits.some(isExceeded)) continue;
        const why = `${newer} newer records are live, and it is ${ageMs} ms old, under ${JSON.stringify(limits)}`;
        world.violated('I12', `${recordName(record)} is trimmed: ${why}`, partition);
      }
      this.trimmed(partition, counter);
    };
  }

  /** Checks that, after healing, all replicas have every live record that retention has not trimmed. */
  checkEnd(): void {
    const { scenario, world } = this.cluster;
    if (scenario.simulation !== 'retention') return;
    for (const partition of scenario.partitions)
      for (const record of this.lost(partition))
        world.violated('I12', `${recordName(record)} is lost, and retention has not trimmed it`, partition);
  }

  /** Counts the keys and appends that may have had a live record newer than this one at some time since `sinceMs`. */
  #countNewer({ partition, version }: LedgerRecord, sinceMs: number): number {
    const mayBeLive = (record: LedgerRecord): boolean =>
      !record.isTombstone &&
      compareVersions(record.version, version) > 0 &&
      !record.rivals.some((rival) => rival.acknowledgedMs < sinceMs && compareClaims(rival, record) > 0);
    return new Set(
      this.ledger
        .all(partition)
        .filter(mayBeLive)
        .map(({ rivals }) => rivals),
    ).size;
  }
}
