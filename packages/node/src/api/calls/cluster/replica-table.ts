/** Compares the replicas of each partition by root hash and record count, without reading records. */
import type { Held } from '../../../protocol/node-status.ts';
import type { ComparedReplicas } from './procedures.ts';

type ComparedPartition = ComparedReplicas['partitions'][number];
type ReplicaState = ComparedPartition['replicas'][number];

interface Ranked {
  readonly partition: ComparedPartition;
  /** A lower bound on the records missing from its replicas. */
  readonly missing: number;
}

export class ReplicaTable {
  readonly #replicaSet: (partition: string) => readonly string[];
  /** The record count and root hash of each replica, by node and then by partition. */
  readonly #held = new Map<string, Map<string, Held>>();
  readonly #changed = new Set<string>();
  #ranked: Ranked[] = [];

  constructor(replicaSet: (partition: string) => readonly string[]) {
    this.#replicaSet = replicaSet;
  }

  /** Updates a node's state for these partitions. Its other partitions are unchanged. */
  learn(node: string, partitions: readonly Held[]): void {
    if (!this.#held.has(node)) this.#changeAll();
    const held = this.#held.getOrInsertComputed(node, () => new Map<string, Held>());
    for (const one of partitions) {
      if (one.records > 0) held.set(one.partitionId, one);
      else held.delete(one.partitionId);
      this.#changed.add(one.partitionId);
    }
  }

  forget(node: string): void {
    if (this.#held.delete(node)) this.#changeAll();
  }

  compared(limit: number): ComparedReplicas {
    if (this.#changed.size > 0) {
      const same = this.#ranked.filter(({ partition }) => !this.#changed.has(partition.partitionId));
      this.#ranked = same
        .concat([...this.#changed].flatMap((name) => this.#compare(name) ?? []))
        .sort(byRank);
      this.#changed.clear();
    }
    const total = this.#ranked.length;
    const firstEqual = this.#ranked.findIndex(({ missing }) => missing === 0);
    const partitions = this.#ranked.slice(0, limit).map(({ partition }) => partition);
    return { total, differing: firstEqual < 0 ? total : firstEqual, partitions };
  }

  #changeAll(): void {
    for (const { partition } of this.#ranked) this.#changed.add(partition.partitionId);
  }

  /** Compares each replica of a partition with the largest one. Returns undefined if no node has records of it. */
  #compare(partitionId: string): Ranked | undefined {
    const [largest] = [...this.#held.values()]
      .flatMap((held) => held.get(partitionId) ?? [])
      .sort((a, b) => b.records - a.records);
    if (largest === undefined) return undefined;
    let missing = 0;
    const replicas = this.#replicaSet(partitionId).map((node): ReplicaState => {
      const held = this.#held.get(node);
      if (held === undefined) return { node, records: 0, state: 'unknown' };
      const { records = 0, root } = held.get(partitionId) ?? {};
      if (root === largest.root) return { node, records, state: 'equal' };
      missing += Math.max(1, largest.records - records);
      return { node, records, state: records < largest.records ? 'behind' : 'differs' };
    });
    return { partition: { partitionId, records: largest.records, replicas }, missing };
  }
}

function byRank(a: Ranked, b: Ranked): number {
  return (
    b.missing - a.missing ||
    b.partition.records - a.partition.records ||
    (a.partition.partitionId < b.partition.partitionId ? -1 : 1)
  );
}
