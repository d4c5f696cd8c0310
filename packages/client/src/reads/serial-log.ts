/** Follows the log of a serial partition, for snapshots, exports and backups. */
import { decodeItems, frameCounter, type IndexRange, MendlogError, toMendlogError } from '@mendlog/core';
import type { Described, LastRecords, LastRecordsRequest } from '@mendlog/node';

interface SerialLogPorts {
  readonly partition: string;
  /** Calls `transfer.lastRecords`. */
  readonly lastRecords: (request: LastRecordsRequest) => Promise<LastRecords>;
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
    await this.#lastRecords({ after: Number.MAX_SAFE_INTEGER });
    return this.head;
  }

  /**
   * Yields the records above a counter, which the owner reads as they are at one head. If it cannot, the rest up to
   * that head is scanned, and another round follows. A write that hides a record from one round is seen by a later one,
   * so all together lead to the state at `head`, unless a trim or purge has passed the counter.
   */
  async *catchUp(counter: number): AsyncGenerator<Uint8Array[], void, undefined> {
    for (let [after, round] = [counter, 0]; round < CATCH_UPS_MAX; [after, round] = [this.head, round + 1]) {
      let page = await this.#lastRecords({ after, pin: true });
      for (; page.frames !== undefined; page = await this.#lastRecords(page.rest)) {
        yield page.frames;
        if (page.rest === undefined) return;
        after = page.rest.after;
      }
      yield* this.#ports.pages({ from: after + 1, to: this.head });
    }
    const why = `${this.#ports.partition} is written faster than it is read: try again when it has fewer writes`;
    throw new MendlogError('OVERLOADED', why);
  }

  /**
   * Passes on the pages of a read from `first` to `head`, or back to `first`. It throws CONFLICT if a trim or drop has
   * come between two of them, because the hole could split a write. Only a gap in the counters can be such a hole.
   */
  async *withoutHoles(
    pages: AsyncIterable<Uint8Array[]>,
    { first, descending = false }: { readonly first: number; readonly descending?: boolean | undefined },
  ): AsyncGenerator<Uint8Array[], void, undefined> {
    const [start, step] = descending ? [this.head, -1] : [first, 1];
    let next = start;
    const trimmedTo = async (): Promise<number> => {
      const { trimmedTo: to } = await this.#ports.describe();
      // @mutation snapshot-keeps-hole
      if (next !== start && to >= (descending ? next + 1 : next))
        throw this.conflict(`was trimmed or dropped up to ${to} before that was read: try again`);
      return to;
    };
    for await (let frames of pages) {
      if (frames.some((frame, i) => frameCounter(frame) !== next + step * i)) {
        const to = await trimmedTo();
        frames = frames.filter((frame) => frameCounter(frame) > to);
      }
      const last = frames.at(-1);
      if (last !== undefined) next = frameCounter(last) + step;
      yield frames;
    }
    if (descending ? next >= first : next <= this.head) await trimmedTo();
  }

  conflict(why: string): MendlogError {
    return new MendlogError('CONFLICT', `${this.#ports.partition} ${why}`, { details: { head: this.head } });
  }

  /** Asks the owner. On a full disk it may be unable to take over, but then it takes no writes either. */
  async #lastRecords(
    request: Omit<LastRecordsRequest, 'partition'>,
  ): Promise<Pick<LastRecords, 'rest'> & { readonly frames: Uint8Array[] | undefined }> {
    try {
      const { head, packed, rest } = await this.#ports.lastRecords({
        partition: this.#ports.partition,
        ...request,
      });
      this.head = head;
      return { frames: packed && decodeItems(packed), rest };
    } catch (thrown) {
      if (toMendlogError(thrown).code !== 'DISK_FULL') throw thrown;
      this.head = (await this.#ports.describe()).head;
      return { frames: this.head > request.after ? undefined : [] };
    }
  }
}
