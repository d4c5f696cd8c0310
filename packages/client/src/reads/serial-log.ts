/** Follows the log of a serial partition, for snapshots, exports and backups. */
import { decodeItems, type IndexRange, MendlogError, toMendlogError } from '@mendlog/core';
import type { Described } from '@mendlog/node';

interface SerialLogPorts {
  readonly partition: string;
  /** Calls `transfer.lastRecords`. */
  readonly lastRecords: (after: number) => Promise<{ head: number; packed?: Uint8Array | undefined }>;
  readonly describe: () => Promise<Described>;
  /** Scans a range of counters, including tombstones. */
  readonly pages: (counters: IndexRange) => AsyncIterable<Uint8Array[]>;
}

/** How often a reader reads what was written meanwhile before it gives up. */
const CATCH_UPS_MAX = 200;

export class SerialLog {
  /** The head that the last call has reached. A quorum has all retained records up to it. */
  head = 0;
  readonly #ports: SerialLogPorts;

  constructor(ports: SerialLogPorts) {
    this.#ports = ports;
  }

  async readHead(): Promise<number> {
    await this.#lastRecords(Number.MAX_SAFE_INTEGER);
    return this.head;
  }

  /**
   * Yields the records above a counter, in rounds, until the owner can read the rest between two batches. A write that
   * hides a record from one round is seen by a later one, so all together lead to the state at `head`.
   */
  async *catchUp(counter: number): AsyncGenerator<Uint8Array[], void, undefined> {
    for (let [after, round] = [counter, 0]; round < CATCH_UPS_MAX; [after, round] = [this.head, round + 1]) {
      const frames = await this.#lastRecords(after);
      if (frames !== undefined) return yield frames;
      yield* this.#ports.pages({ from: after + 1, to: this.head });
    }
    const why = `${this.#ports.partition} is written faster than it is read: try again when it has fewer writes`;
    throw new MendlogError('OVERLOADED', why);
  }

  /** Asks the owner. On a full disk it may be unable to take over, but then it takes no writes either. */
  async #lastRecords(after: number): Promise<Uint8Array[] | undefined> {
    try {
      const { head, packed } = await this.#ports.lastRecords(after);
      this.head = head;
      return packed && decodeItems(packed);
    } catch (thrown) {
      if (toMendlogError(thrown).code !== 'DISK_FULL') throw thrown;
      this.head = (await this.#ports.describe()).head;
      return this.head > after ? undefined : [];
    }
  }
}
