/** How the replicas of each partition compare, by their roots and counts: nothing is asked of the records. */
import type { Held } from '../../replication/protocol/node-status.js';

interface ReplicaState {
  readonly node: string;
  readonly records: number;
  /** behind: it has fewer records than another one. differs: as many, and not the same. */
  readonly state: 'equal' | 'behind' | 'differs' | 'unknown';
}

interface ComparedPartition {
  readonly partitionId: string;
  /** Of the replica that has most. */
  readonly records: number;
  readonly replicas: readonly ReplicaState[];
}

export interface ComparedReplicas {
  /** Partitions in all. */
  readonly total: number;
  /** Those whose replicas are not all equal. */
  readonly differing: number;
  /** Those first that differ most, then the largest. */
  readonly partitions: readonly ComparedPartition[];
}

interface Ranked {
  readonly partition: ComparedPartition;
  /** Records that its replicas lack, at least. */
  readonly lacks: number;
}

export class ReplicaTable {
  readonly #replicaSet: (partition: string) => readonly string[];
  /** By node, then by partition. */
  readonly #held = new Map<string, Map<string, Held>>();
  readonly #changed = new Set<string>();
  #ranked: Ranked[] = [];

  constructor(replicaSet: (partition: string) => readonly string[]) {
    this.#replicaSet = replicaSet;
  }

  /** What a node holds of these partitions now; of others it holds what it did. */
  learn(node: string, partitions: readonly Held[]): void {
    if (!this.#held.has(node)) this.#changeAll();
    const held = this.#held.get(node) ?? new Map<string, Held>();
    this.#held.set(node, held);
    for (const one of partitions) {
      if (one.records > 0) held.set(one.partitionId, one);
      else held.delete(one.partitionId);
      this.#changed.add(one.partitionId);
    }
  }

  /** Nothing is known of the node any more. */
  forget(node: string): void {
    if (this.#held.delete(node)) this.#changeAll();
  }

  compared(most: number): ComparedReplicas {
    if (this.#changed.size > 0) {
      const same = this.#ranked.filter(({ partition }) => !this.#changed.has(partition.partitionId));
      this.#ranked = same
        .concat([...this.#changed].flatMap((name) => this.#compare(name) ?? []))
        .sort(byRank);
      this.#changed.clear();
    }
    const total = this.#ranked.length;
    const firstEqual = this.#ranked.findIndex(({ lacks }) => lacks === 0);
    const partitions = this.#ranked.slice(0, most).map(({ partition }) => partition);
    return { total, differing: firstEqual < 0 ? total : firstEqual, partitions };
  }

  #changeAll(): void {
    for (const { partition } of this.#ranked) this.#changed.add(partition.partitionId);
  }

  /** Undefined where nobody holds anything of it. */
  #compare(partitionId: string): Ranked | undefined {
    const [largest] = [...this.#held.values()]
      .flatMap((held) => held.get(partitionId) ?? [])
      .sort((a, b) => b.records - a.records);
    if (largest === undefined) return undefined;
    let lacks = 0;
    const replicas = this.#replicaSet(partitionId).map((node): ReplicaState => {
      const held = this.#held.get(node);
      if (held === undefined) return { node, records: 0, state: 'unknown' };
      const { records = 0, root } = held.get(partitionId) ?? {};
      if (root === largest.root) return { node, records, state: 'equal' };
      lacks += Math.max(1, largest.records - records);
      return { node, records, state: records < largest.records ? 'behind' : 'differs' };
    });
    return { partition: { partitionId, records: largest.records, replicas }, lacks };
  }
}

function byRank(a: Ranked, b: Ranked): number {
  return (
    b.lacks - a.lacks ||
    b.partition.records - a.partition.records ||
    (a.partition.partitionId < b.partition.partitionId ? -1 : 1)
  );
}
