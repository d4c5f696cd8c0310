/** Stores records on all replicas but one, past every coordinator: as if that one had lost them and did not know. */
import { encodeFrame, originFromBits, packItems } from '@mendlog/core';
import { PeerStores } from '../cluster/peer-stores.js';

/** Above the counters of everything that the benchmark has appended before. */
const COUNTER_FIRST = 10_000_000;

export class MissedRecords implements Disposable {
  readonly #stores: PeerStores;
  readonly #origin = originFromBits(BigInt(process.hrtime.bigint()));
  #made = 0;

  constructor(urls: Readonly<Record<string, string>>) {
    this.#stores = new PeerStores(urls);
  }

  /** Rejects with UNREACHABLE. */
  async open(): Promise<void> {
    await this.#stores.open();
  }

  /** One record; resolves to its counter. */
  async leaveBehind(nodeId: string, partition: string): Promise<number> {
    const version = { counter: COUNTER_FIRST + this.#made++, origin: this.#origin };
    const frame = encodeFrame({ version, timeMs: Date.now(), value: Buffer.alloc(256, 'mendlog ') });
    await this.#stores.storeWithout(nodeId, packItems(partition, [frame]));
    return version.counter;
  }

  [Symbol.dispose](): void {
    this.#stores[Symbol.dispose]();
  }
}
