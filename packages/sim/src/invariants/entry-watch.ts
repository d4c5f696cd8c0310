/**
 * Watches the entries of the catalog from above: I11, partitions change one step after another.
 *
 *   - Of one version there is one entry, no node goes back to an older one, and each entry that is in force builds on all
 *     that were in force before it.
 *   - What a caller was told to be in force is what the next change finds, or what that builds on.
 *   - What was told to have failed is never in force.
 *   - Where a partition is placed, every majority has its acknowledged records; a drop takes none that came after it.
 *
 * Nobody needs to know whose an entry is: each change has settings of its own, and what two drops make of one entry is the
 * same.
 */
import {
  type CatalogEntry,
  catalogEntryText,
  compareVersions,
  formatVersion,
  frameKey,
  itemsOf,
  majorityOf,
  type PackedGroup,
  VERSION_LOWEST,
  type Version,
} from '@mendlog/core';
import {
  type CatalogWatch,
  type ClusterContext,
  type EntryOutcome,
  nodeOf,
  type SimulatedNode,
  type Watch,
  type WatchedChange,
  type WrittenRecord,
} from '../node/cluster-context.js';
import { entryText } from '../node/entry-change.js';
import type { Disk } from '../world/disk.js';

const NOTHING_CHANGED: ReadonlySet<EntryOutcome> = new Set(['unreached', 'contested', 'in-use', 'refused']);

/** What is made of an entry, whoever proposes it, and under whichever versions. */
interface Plan {
  readonly entry: CatalogEntry;
  /** What was in force before; undefined where nothing was. */
  readonly base: Plan | undefined;
  readonly beganUs: number;
  /** Changes that have proposed it and were not told that it failed. */
  readonly hopeful: Set<WatchedChange>;
}

interface Written extends WrittenRecord {
  readonly beganUs: number;
}

class Partition {
  readonly name: string;
  readonly plans = new Map<string, Plan>();
  readonly planOf = new Map<string, Plan>();
  /** Entries that are in force, by version, in the order in which that was seen. */
  readonly committed = new Map<string, CatalogEntry>();
  /** Those that callers were told of. */
  readonly told: Plan[] = [];
  readonly records: Written[] = [];
  latest: CatalogEntry | undefined;

  constructor(name: string) {
    this.name = name;
  }
}

export class EntryWatch implements CatalogWatch {
  readonly #now: () => number;
  readonly #watch: Pick<Watch, 'violated'>;
  readonly #partitions = new Map<string, Partition>();
  readonly #seenAt = new WeakMap<Disk, Map<string, Version>>();
  #anyNode: SimulatedNode | undefined;

  constructor(now: () => number, watch: Pick<Watch, 'violated'>) {
    this.#now = now;
    this.#watch = watch;
  }

  begins(name: string): WatchedChange {
    const partition = this.#partition(name);
    const told = [...partition.told];
    let last: Plan | undefined;
    const proposed = new Set<Plan>();
    const watched: WatchedChange = {
      proposes: (entry, before) => {
        const base = before && partition.planOf.get(formatVersion(before.version));
        const missed = told.find((plan) => !isBuiltOn(base, plan));
        if (missed !== undefined)
          this.#violated(
            partition,
            `${entryText(entry)} is made of ${before ? entryText(before) : 'nothing'}, though a caller was told of ${entryText(missed.entry)}`,
          );
        const text = contentOf(entry);
        const key = `${base === undefined ? '' : formatVersion(base.entry.version)} ${text}`;
        // Whoever settles what is in force proposes the same once more.
        const isSame = base !== undefined && contentOf(base.entry) === text;
        last = isSame
          ? base
          : (partition.plans.get(key) ?? { entry, base, beganUs: this.#now(), hopeful: new Set() });
        last.hopeful.add(watched);
        proposed.add(last);
        partition.plans.set(key, last);
        partition.planOf.set(formatVersion(entry.version), last);
      },
      completes: (entry, begun) => {
        const [source] = begun
          .filter((one) => contentOf(one) === contentOf(entry))
          .sort((a, b) => compareVersions(b.version, a.version));
        const plan = source && partition.planOf.get(formatVersion(source.version));
        if (plan === undefined) this.#violated(partition, `nobody has begun ${entryText(entry)}`);
        else partition.planOf.set(formatVersion(entry.version), plan);
      },
      chosen: (entry) => this.#chosen(partition, entry),
      ends: (outcome) => {
        if (outcome === 'changed' && last !== undefined) partition.told.push(last);
        if (!NOTHING_CHANGED.has(outcome)) return;
        for (const plan of proposed) plan.hopeful.delete(watched);
        for (const entry of partition.committed.values()) this.#checkHope(partition, entry);
      },
    };
    return watched;
  }

  committed(node: SimulatedNode, entry: CatalogEntry): void {
    this.#anyNode = node;
    const partition = this.#partition(entry.partition);
    const seen = this.#seenAt.get(node.disk) ?? new Map<string, Version>();
    this.#seenAt.set(node.disk, seen);
    const before = seen.get(entry.partition) ?? VERSION_LOWEST;
    if (compareVersions(entry.version, before) < 0)
      this.#violated(partition, `${node.id} goes back from ${formatVersion(before)} to ${entryText(entry)}`);
    seen.set(entry.partition, entry.version);
    this.#chosen(partition, entry);
  }

  acknowledged(group: PackedGroup, { counter, origin }: Version, beganUs: number): void {
    const partition = this.#partition(group.partition);
    for (const [i, frame] of [...itemsOf(group)].entries()) {
      const written = { version: { counter: counter + i, origin }, key: frameKey(frame)?.key, beganUs };
      partition.records.push(written);
      if (partition.latest !== undefined) this.#checkSeen(partition, partition.latest, [written]);
    }
  }

  recordsOf(name: string): readonly WrittenRecord[] {
    const { records, latest } = this.#partition(name);
    return records.filter(({ version }) => version.counter > (latest?.floor ?? 0));
  }

  lastTold(name: string): Version {
    const versions = this.#partition(name).told.map(({ entry }) => entry.version);
    return versions.reduce((a, b) => (compareVersions(a, b) > 0 ? a : b), VERSION_LOWEST);
  }

  committedFrom(name: string, version: Version): readonly CatalogEntry[] {
    const { committed } = this.#partition(name);
    return [...committed.values()].filter((entry) => compareVersions(entry.version, version) >= 0);
  }

  /** Everything works, and nobody changes anything any more. */
  checkEnd({ nodes }: Pick<ClusterContext, 'nodes'>): void {
    const states = [...nodes.values()].map(({ id, process }) => ({ id, state: process.catalog.state }));
    for (const partition of this.#partitions.values()) {
      const { name, latest } = partition;
      for (const { id, state } of states) {
        const entry = state.entry(name);
        if (state.undecided.includes(name))
          this.#violated(partition, `${id} waits for a decision in the end`);
        if (entry?.version.counter !== latest?.version.counter)
          this.#violated(
            partition,
            `${id} has ${entry ? entryText(entry) : 'no entry'} in the end, and not ${latest ? entryText(latest) : 'none'}`,
          );
      }
      if (latest === undefined) continue;
      this.#checkSeen(partition, latest, partition.records);
      this.#checkDrops(partition, latest);
      const last = partition.planOf.get(formatVersion(latest.version));
      const lost = partition.told.find((plan) => !isBuiltOn(last, plan));
      if (lost !== undefined)
        this.#violated(
          partition,
          `a caller was told of ${entryText(lost.entry)}, which ${entryText(latest)} has lost`,
        );
    }
  }

  #chosen(partition: Partition, entry: CatalogEntry): void {
    const version = formatVersion(entry.version);
    const known = partition.committed.get(version);
    if (known !== undefined) {
      if (catalogEntryText(known) !== catalogEntryText(entry))
        this.#violated(partition, `${entryText(known)} and ${entryText(entry)} have one version`);
      return;
    }
    const plan = partition.planOf.get(version);
    for (const other of partition.committed.values()) {
      const otherPlan = partition.planOf.get(formatVersion(other.version));
      const isLater = compareVersions(entry.version, other.version) > 0;
      if (isLater ? isBuiltOn(plan, otherPlan) : isBuiltOn(otherPlan, plan)) continue;
      this.#violated(
        partition,
        `${entryText(entry)} is in force, and so is ${entryText(other)}: neither knows of the other`,
      );
    }
    partition.committed.set(version, entry);
    this.#checkHope(partition, entry);
    if (compareVersions(entry.version, partition.latest?.version ?? VERSION_LOWEST) <= 0) return;
    partition.latest = entry;
    this.#checkSeen(partition, entry, partition.records);
  }

  #checkHope(partition: Partition, entry: CatalogEntry): void {
    if (partition.planOf.get(formatVersion(entry.version))?.hopeful.size === 0)
      this.#violated(partition, `${entryText(entry)} is in force, and was told to have failed`);
  }

  /** However many replicas are asked, if they are a majority, one of them has the record. */
  #checkSeen(partition: Partition, entry: CatalogEntry, records: readonly Written[]): void {
    const node = this.#anyNode;
    if (node === undefined) return;
    const ids = node.replicaSetWith(partition.name, entry.options.replicationFactor);
    const replicas = ids.map((id) => nodeOf(node.context, id));
    for (const { version } of records) {
      if (version.counter <= entry.floor) continue;
      const holders = replicas.filter(({ disk }) => disk.readVersions(partition.name, [version]).length > 0);
      if (replicas.length - holders.length < majorityOf(replicas.length)) continue;
      const where = `placed on ${ids}, and ${holders.map(({ id }) => id).join(', ') || 'nobody'} has it`;
      this.#violated(
        partition,
        `${formatVersion(version)} was acknowledged, is ${where}: ${entryText(entry)}`,
      );
    }
  }

  /** A drop takes what was there when it was decided. */
  #checkDrops(partition: Partition, latest: CatalogEntry): void {
    const drops: Plan[] = [];
    for (let plan = partition.planOf.get(formatVersion(latest.version)); plan !== undefined; plan = plan.base)
      if (plan.entry.floor > (plan.base?.entry.floor ?? 0)) drops.unshift(plan);
    for (const { version, beganUs } of partition.records) {
      const drop = drops.find(({ entry }) => entry.floor >= version.counter);
      if (drop !== undefined && drop.beganUs < beganUs)
        this.#violated(
          partition,
          `${formatVersion(version)} was written after the drop that took it, ${entryText(drop.entry)}`,
        );
    }
  }

  #partition(name: string): Partition {
    let partition = this.#partitions.get(name);
    if (partition === undefined) {
      partition = new Partition(name);
      this.#partitions.set(name, partition);
    }
    return partition;
  }

  #violated(partition: Partition, message: string): void {
    this.#watch.violated('I11', `${partition.name}: ${message}`, [partition.name]);
  }
}

/** Whether this plan is the other one, or was made of it. */
function isBuiltOn(plan: Plan | undefined, other: Plan | undefined): boolean {
  for (let one = plan; one !== undefined; one = one.base) if (one === other) return true;
  return false;
}

function contentOf(entry: CatalogEntry): string {
  return catalogEntryText({ ...entry, version: VERSION_LOWEST });
}
