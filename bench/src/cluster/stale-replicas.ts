/**
 * Makes replicas stale by writing newer records of a key directly to the others. The coordinator of a quorum read
 * usually queries itself and the next replica, so these two are left behind alternately.
 */
import {
  encodeFrame,
  encodePacked,
  originFromBits,
  type PackedGroup,
  packItems,
  preferenceList,
} from '@mendlog/core';
import { PeerStores } from './peer-stores.ts';

/** Above the counters of everything that the benchmark has put before. */
const COUNTER_FIRST = 1_000_000;

/** All nodes must be replicas of every partition. */
export class StaleReplicas extends PeerStores {
  readonly #value: Uint8Array;
  readonly #origin = originFromBits(BigInt(process.hrtime.bigint()));
  #counter = COUNTER_FIRST;
  #turn = 0;

  constructor(urls: Readonly<Record<string, string>>, value: Uint8Array) {
    super(urls);
    this.#value = value;
  }

  /** Resolves when all replicas but one hold a newer record of the key. */
  async leaveOneBehind(partition: string, key: string): Promise<void> {
    await this.storeWithout(this.#nextStale(partition), this.#newer(partition, key));
  }

  /** Resolves when no two replicas hold the same record of the key, so that any quorum finds a stale one. */
  async makeAllDiffer(partition: string, key: string): Promise<void> {
    const stale = this.#nextStale(partition);
    const storeOn = (nodeId: string) =>
      this.callsOf(nodeId).peer.store.mutate({ packed: encodePacked([this.#newer(partition, key)]) });
    await Promise.all(this.nodeIds.filter((nodeId) => nodeId !== stale).map(storeOn));
  }

  /** Whether the newest records of a partition still differ on all replicas. */
  async allDiffer(partition: string): Promise<boolean> {
    const responses = await Promise.all(
      this.nodeIds.map((nodeId) => this.callsOf(nodeId).peer.heads.query({ partitions: [partition] })),
    );
    return new Set(responses.map(({ heads }) => heads[0])).size === responses.length;
  }

  #nextStale(partition: string): string | undefined {
    const { nodeIds } = this;
    return preferenceList(partition, nodeIds, nodeIds.length).primaries[this.#turn++ % 2];
  }

  #newer(partition: string, key: string): PackedGroup {
    const version = { counter: this.#counter++, origin: this.#origin };
    return packItems(partition, [encodeFrame({ version, timeMs: Date.now(), key, value: this.#value })]);
  }
}
