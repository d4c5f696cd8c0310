/**
 * Makes one replica stale by writing a newer record of a key directly to the others. The coordinator of a
 * quorum read queries itself and the next replica, so these two are left stale alternately. The read then
 * detects and repairs the stale one before it responds.
 */
import { encodeFrame, originFromBits, packItems, preferenceList } from '@mendlog/core';
import { PeerStores } from './peer-stores.js';

/** Above the counters of everything that the benchmark has put before. */
const COUNTER_FIRST = 1_000_000;

export interface StaleReplicasOptions {
  /** URL by node id: all of them are replicas of every partition. */
  readonly urls: Readonly<Record<string, string>>;
  readonly value: Uint8Array;
}

export class StaleReplicas implements Disposable {
  readonly #stores: PeerStores;
  readonly #value: Uint8Array;
  readonly #origin = originFromBits(BigInt(process.hrtime.bigint()));
  #written = 0;

  constructor({ urls, value }: StaleReplicasOptions) {
    this.#value = value;
    this.#stores = new PeerStores(urls);
  }

  /** Rejects with UNREACHABLE. */
  async open(): Promise<void> {
    await this.#stores.open();
  }

  /** Resolves when all replicas but one hold a newer record of the key. */
  async leaveOneBehind(partition: string, key: string): Promise<void> {
    const counter = COUNTER_FIRST + this.#written;
    const frame = encodeFrame({
      version: { counter, origin: this.#origin },
      timeMs: Date.now(),
      key,
      value: this.#value,
    });
    const { nodeIds } = this.#stores;
    const { primaries: replicas } = preferenceList(partition, nodeIds, nodeIds.length);
    const stale = replicas[this.#written % 2];
    this.#written++;
    await this.#stores.storeWithout(stale, packItems(partition, [frame]));
  }

  [Symbol.dispose](): void {
    this.#stores[Symbol.dispose]();
  }
}
