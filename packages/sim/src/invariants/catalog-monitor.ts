/**
 * Checks I11: changes to a partition's catalog entry (create, configure, drop) are serialized.
 *
 *   - A version has one entry, no node goes back to an older one, and each committed entry builds on all before it.
 *   - A change that succeeded is what the next change finds, or an ancestor of that. One that failed is never committed.
 *   - No read succeeds with the old replica set once a partition's replication factor has been raised.
 *   - A node that has recovered keeps the Paxos promises that were on its lost disk.
 *   - Every majority of a partition's replicas has each acknowledged record. A drop removes none that came after it.
 *
 * Each change has unique settings, so an entry's content identifies its change.
 */

import { compareVersions, formatVersion, VERSION_LOWEST, type Version } from '@mendlog/core';
import {
  type CatalogEntry,
  type ChangeOutcome,
  type ChangeStep,
  catalogEntryText,
} from '@mendlog/core/cluster';
import type { CatalogChangeObserver } from '@mendlog/node/internal';
import type { Disk } from '../cluster/disk.ts';
import type { Machine } from '../cluster/machine.ts';
import { Monitor, majorityWithout } from './monitor.ts';
import type { LedgerRecord } from './record-ledger.ts';

/**
 * One proposed change: the content of a catalog entry and its ancestry. It stays the same plan whichever node proposes
 * it, under whichever version.
 */
interface Plan {
  readonly entry: CatalogEntry;
  /** The plan that this one builds on. Undefined for the first entry of a partition. */
  readonly base: Plan | undefined;
  readonly beganMs: number;
  /** The catalog changes that have proposed this plan and have not reported a failure. */
  readonly proposers: Set<CatalogChangeObserver>;
}

class PartitionLog {
  readonly plans = new Map<string, Plan>();
  readonly planByVersion = new Map<string, Plan>();
  readonly committed = new Map<string, CatalogEntry>();
  /** The plans of the changes that reported success. */
  readonly succeeded: Plan[] = [];
  /** For each node, the highest ballot that both it and some other node have stored. */
  readonly sharedBallots = new Map<string, number>();
  latest: CatalogEntry | undefined;

  planOf(entry: CatalogEntry | undefined): Plan | undefined {
    return entry && this.planByVersion.get(formatVersion(entry.version));
  }
}

export class CatalogMonitor extends Monitor {
  readonly #logs = new Map<string, PartitionLog>();
  readonly #versionsOnDisk = new WeakMap<Disk, Map<string, Version>>();

  changing(partition: string): CatalogChangeObserver {
    const log = this.#logOf(partition);
    const earlier = [...log.succeeded];
    const proposed: Plan[] = [];
    let previous: ChangeStep['need'] | undefined;
    let before: CatalogEntry | undefined;
    let begun: CatalogEntry[] = [];
    const end = (outcome: ChangeOutcome): void => {
      this.world.count(`catalog change: ${outcome}`);
      if (outcome === 'changed') log.succeeded.push(...proposed.slice(-1));
      if (outcome === 'changed' || outcome === 'unknown') return;
      for (const plan of proposed) plan.proposers.delete(observer);
      for (const entry of log.committed.values()) this.#expectProposer(entry);
    };
    const observer: CatalogChangeObserver = {
      step: (step, committed) => {
        if (step.need === 'content') before = committed;
        else if (step.need === 'announce') this.#committed(step.entry);
        else if (step.need === 'nothing') end(step.outcome);
        else if (step.need === 'acceptances' && previous === 'learning') this.#completing(step.entry, begun);
        else if (step.need === 'acceptances' && previous === 'content') {
          const plan = this.#planFor(step.entry, log.planOf(before), earlier);
          plan.proposers.add(observer);
          proposed.push(plan);
        }
        previous = step.need;
      },
      promised(promises) {
        begun = [...promises].flatMap((promise) => promise.accepted ?? []);
      },
      abandoned: (isInDoubt) => end(isInDoubt ? 'unknown' : 'unreached'),
    };
    return observer;
  }

  stored(disk: Disk): void {
    const versions = this.#versionsOnDisk.getOrInsertComputed(disk, () => new Map<string, Version>());
    for (const [partition, slot] of disk.contents.catalog) {
      if (partition === '*') continue;
      const order = compareVersions(slot.version, versions.get(partition) ?? VERSION_LOWEST);
      versions.set(partition, slot.version);
      if (order < 0) this.#violated(partition, `a node goes back to ${entryText(slot)}`);
      if (order > 0) this.#committed(slot);
    }
    for (const [partition, { sharedBallots }] of this.#logs) {
      const ballots = this.cluster.machines.map(({ id, disk }) => ({
        id,
        ballot: ballotOf(disk, partition),
      }));
      for (const { id, ballot } of ballots) {
        const elsewhere = Math.max(
          0,
          ...ballots.filter((other) => other.id !== id).map((other) => other.ballot),
        );
        sharedBallots.set(id, Math.max(sharedBallots.get(id) ?? 0, Math.min(ballot, elsewhere)));
      }
    }
  }

  inSync(disk: Disk): void {
    const id = this.cluster.machines.find((machine) => machine.disk === disk)?.id ?? '';
    // A joining store belongs to a new member, which has promised nothing, even if it reuses a former member's ID.
    if (this.cluster.membership.move?.stores.includes(disk.meta.storeId))
      for (const { sharedBallots } of this.#logs.values()) sharedBallots.delete(id);
    for (const [partition, { sharedBallots }] of this.#logs)
      if (ballotOf(disk, partition) < (sharedBallots.get(id) ?? 0))
        this.#violated(
          partition,
          `${id} is in sync, and has forgotten its promise of ${sharedBallots.get(id)}`,
        );
  }

  /**
   * Called when a read reaches a node. Call the returned function if the read succeeds: it reports a violation if the
   * node used an outdated, smaller replica set.
   */
  reading(machine: Machine, partition: string): () => void {
    const log = this.#logOf(partition);
    const { latest } = log;
    const known = (): number => this.cluster.currentReplicasOf(partition, machine).length;
    const entry = machine.disk.contents.catalog.get(partition);
    const isStale =
      latest !== undefined &&
      known() < this.cluster.replicasOf(partition, latest.options.replicationFactor).length;
    return () => {
      if (isStale && log.latest === latest && machine.disk.contents.catalog.get(partition) === entry)
        this.#violated(
          partition,
          `${machine.id} has read from ${known()} replicas under ${entryText(latest)}`,
        );
    };
  }

  /** The acknowledged records that no committed drop has removed. */
  recordsOf(partition: string): LedgerRecord[] {
    return this.ledger.live(partition, this.#logOf(partition).latest?.floor ?? 0);
  }

  /** Whether any change to this partition's catalog entry has reported success. */
  hasChanged(partition: string): boolean {
    return this.#logOf(partition).succeeded.length > 0;
  }

  /** Returns a function that lists the entries that may have been current at any time from now on. */
  entriesFromNow(partition: string): () => CatalogEntry[] {
    const { succeeded, committed } = this.#logOf(partition);
    const from =
      succeeded
        .map(({ entry }) => entry.version)
        .sort(compareVersions)
        .at(-1) ?? VERSION_LOWEST;
    return () => [...committed.values()].filter(({ version }) => compareVersions(version, from) >= 0);
  }

  /** Why the catalogs have not converged yet; undefined if they have. */
  difference(): string | undefined {
    for (const [partition, { latest }] of this.#logs)
      for (const { id, disk } of this.cluster.members) {
        const slot = disk.contents.catalog.get(partition);
        if (slot?.accepted !== undefined) return `${id} waits for a decision on ${partition}`;
        if ((slot?.version.counter ?? 0) !== (latest?.version.counter ?? 0))
          return `${id} lacks the last entry of ${partition}`;
      }
    return undefined;
  }

  checkEnd(): void {
    for (const [partition, log] of this.#logs) {
      const { latest } = log;
      if (latest === undefined) continue;
      const lost = log.succeeded.find((plan) => !isBuiltOn(log.planOf(latest), plan));
      if (lost !== undefined)
        this.#violated(partition, `${entryText(lost.entry)} succeeded, and ${entryText(latest)} has lost it`);
      this.checkPlacement(partition);
      const drops: Plan[] = [];
      for (let plan = log.planOf(latest); plan !== undefined; plan = plan.base)
        if (plan.entry.floor > (plan.base?.entry.floor ?? 0)) drops.unshift(plan);
      for (const { version, requestedMs } of this.ledger.live(partition, 0)) {
        const drop = drops.find(({ entry }) => entry.floor >= version.counter);
        if (drop !== undefined && drop.beganMs < requestedMs)
          this.#violated(
            partition,
            `${formatVersion(version)} was written after the drop ${entryText(drop.entry)}`,
          );
      }
    }
  }

  /** Checks that no majority of a partition's replicas lacks an acknowledged record. */
  checkPlacement(partition: string): void {
    const { latest } = this.#logOf(partition);
    if (latest === undefined || this.cluster.scenario.simulation !== 'partitions') return;
    const replicas = this.cluster.replicasOf(partition, latest.options.replicationFactor);
    for (const record of this.recordsOf(partition)) {
      const lacking = majorityWithout(record, replicas);
      if (lacking !== undefined)
        this.#violated(
          partition,
          `[${lacking}] lack ${formatVersion(record.version)} under ${entryText(latest)}`,
        );
    }
  }

  #planFor(entry: CatalogEntry, base: Plan | undefined, earlier: readonly Plan[]): Plan {
    const log = this.#logOf(entry.partition);
    const missed = earlier.find((plan) => !isBuiltOn(base, plan));
    if (missed !== undefined)
      this.#violated(
        entry.partition,
        `${entryText(entry)} ignores ${entryText(missed.entry)}, which succeeded`,
      );
    const key = `${base === undefined ? '' : formatVersion(base.entry.version)} ${contentOf(entry)}`;
    // A change that only settles an undecided entry proposes the current content again.
    const known =
      base !== undefined && contentOf(base.entry) === contentOf(entry) ? base : log.plans.get(key);
    const plan = known ?? { entry, base, beganMs: this.world.scheduler.nowMs, proposers: new Set() };
    log.plans.set(key, plan);
    log.planByVersion.set(formatVersion(entry.version), plan);
    return plan;
  }

  #completing(entry: CatalogEntry, begun: readonly CatalogEntry[]): void {
    const log = this.#logOf(entry.partition);
    const sources = begun.filter((one) => contentOf(one) === contentOf(entry));
    const plan = log.planOf(sources.sort((a, b) => compareVersions(a.version, b.version)).at(-1));
    this.world.count('change completed by another');
    if (plan === undefined) this.#violated(entry.partition, `nobody has proposed ${entryText(entry)}`);
    else log.planByVersion.set(formatVersion(entry.version), plan);
  }

  #committed(entry: CatalogEntry): void {
    const { partition, version } = entry;
    const log = this.#logOf(partition);
    const known = log.committed.get(formatVersion(version));
    if (known !== undefined) {
      if (catalogEntryText(known) !== catalogEntryText(entry))
        this.#violated(partition, `${entryText(known)} and ${entryText(entry)} have one version`);
      return;
    }
    for (const other of log.committed.values()) {
      const [earlier, later] = compareVersions(version, other.version) > 0 ? [other, entry] : [entry, other];
      if (!isBuiltOn(log.planOf(later), log.planOf(earlier)))
        this.#violated(
          partition,
          `${entryText(later)} and ${entryText(earlier)} are committed, and conflict`,
        );
    }
    log.committed.set(formatVersion(version), entry);
    this.#expectProposer(entry);
    if (compareVersions(version, log.latest?.version ?? VERSION_LOWEST) <= 0) return;
    log.latest = entry;
    this.checkPlacement(partition);
  }

  #expectProposer(entry: CatalogEntry): void {
    if (this.#logOf(entry.partition).planOf(entry)?.proposers.size === 0)
      this.#violated(entry.partition, `${entryText(entry)} is committed, and its change reported a failure`);
  }

  #logOf(partition: string): PartitionLog {
    return this.#logs.getOrInsertComputed(partition, () => new PartitionLog());
  }

  #violated(partition: string, message: string): void {
    this.world.violated('I11', `${partition}: ${message}`, partition);
  }
}

/**
 * Returns the highest ballot that a disk has promised, accepted or committed for a partition. The disk accepts no entry
 * with a lower counter. The catalog slot `*` holds a promise for all partitions.
 */
function ballotOf({ contents: { catalog } }: Disk, partition: string): number {
  const { version, promised, accepted } = catalog.get(partition) ?? {};
  return Math.max(
    ...[version, promised, accepted?.version, catalog.get('*')?.promised].map((one) => one?.counter ?? 0),
  );
}

function isBuiltOn(plan: Plan | undefined, ancestor: Plan | undefined): boolean {
  for (let one = plan; one !== undefined; one = one.base) if (one === ancestor) return true;
  return false;
}

function contentOf(entry: CatalogEntry): string {
  return catalogEntryText({ ...entry, version: VERSION_LOWEST });
}

function entryText({ version, exists, options, floor }: CatalogEntry): string {
  return `${formatVersion(version)} ${JSON.stringify({ exists, floor, ...options })}`;
}
