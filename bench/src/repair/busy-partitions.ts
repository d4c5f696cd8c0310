/** Partitions under a steady write load, in which silent losses are hardest to find. */
import { bytesCodec, type Client, createClient, type Partition } from '@mendlog/client';
import type { ClusterNodes } from '../cluster/cluster-nodes.ts';
import { atFixedRate } from '../load/fixed-rate.ts';

/** `hints`: appends while one node is stopped. */
export const WORKLOADS = ['appends', 'overwrites', 'retention', 'hints'] as const;
export type Workload = (typeof WORKLOADS)[number];

const VALUE = Buffer.alloc(256, 'mendlog ');
const WRITES_PER_SECOND = 3;
/** Each partition's initial record count, number of keys and retention limit. */
const RECORDS = 100;
const TICK_MS = 10;
const IN_FLIGHT = 1024;

/** Disposing of them stops their nodes. */
export class BusyPartitions implements AsyncDisposable {
  readonly nodes: ClusterNodes;
  readonly names: readonly string[];
  failed = 0;
  firstFailure: string | undefined;
  readonly #client: Client;
  readonly #workload: Workload;
  readonly #partitions: readonly Partition<Uint8Array>[];
  #written = 0;

  constructor(nodes: ClusterNodes, count: number, workload: Workload) {
    this.nodes = nodes;
    this.#client = createClient({ nodes: nodes.urls });
    this.#workload = workload;
    this.names = Array.from({ length: count }, (_, i) => `busy-${i}`);
    this.#partitions = this.names.map((name) => this.#client.partition(name, { codec: bytesCodec }));
  }

  async fill(): Promise<this> {
    if (this.#workload === 'retention')
      for (const name of this.names)
        await this.#client.createPartition(name, { retention: { maxRecords: RECORDS } });
    await this.saturate(() => this.#written >= RECORDS * this.names.length);
    this.failed = 0;
    this.firstFailure = undefined;
    if (this.#workload === 'hints') await this.nodes.stop('node3');
    return this;
  }

  /** Writes each partition three times a second. Returns how many writes it made. */
  pace(isOver: () => boolean): Promise<number> {
    const perSecond = WRITES_PER_SECOND * this.names.length;
    return atFixedRate({ perSecond, tickMs: TICK_MS, isOver }, () => this.#write());
  }

  /** Writes as fast as the cluster acknowledges. Returns how many writes succeeded. */
  async saturate(isOver: () => boolean): Promise<number> {
    const before = this.#written - this.failed;
    await Promise.all(
      Array.from({ length: IN_FLIGHT }, async () => {
        while (!isOver()) await this.#write();
      }),
    );
    return this.#written - this.failed - before;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#client.close();
    await this.nodes[Symbol.asyncDispose]();
  }

  async #write(): Promise<void> {
    const partition = this.#partitions[this.#written++ % this.#partitions.length];
    try {
      if (this.#workload === 'overwrites')
        await partition?.put(`key-${Math.floor(Math.random() * RECORDS)}`, VALUE);
      else await partition?.append(VALUE);
    } catch (error) {
      this.firstFailure ??= String(error);
      this.failed++;
    }
  }
}
