/** Writes records directly to all replicas but one, as if that one had silently lost them. */
import { encodeFrame, originFromBits, packItems } from '@mendlog/core';
import { PeerStores } from '../cluster/peer-stores.js';

/** Above the counters of everything that the benchmark has appended before. */
const COUNTER_FIRST = 10_000_000;

export class MissedRecords implements Disposable {
  readonly #stores: PeerStores;
  readonly #origin = originFromBits(BigInt(process.hrtime.bigint()));
  #written = 0;

  constructor(urls: Readonly<Record<string, string>>) {
    this.#stores = new PeerStores(urls);
  }

  /** Rejects with UNREACHABLE. */
  async open(): Promise<void> {
    await this.#stores.open();
  }

  /** Writes one record and resolves to its counter. */
  async leaveBehind(nodeId: string, partition: string): Promise<number> {
    const version = { counter: COUNTER_FIRST + this.#written++, origin: this.#origin };
    const frame = encodeFrame({ version, timeMs: Date.now(), value: Buffer.alloc(256, 'mendlog ') });
    await this.#stores.storeWithout(nodeId, packItems(partition, [frame]));
    return version.counter;
  }

  [Symbol.dispose](): void {
    this.#stores[Symbol.dispose]();
  }
}
