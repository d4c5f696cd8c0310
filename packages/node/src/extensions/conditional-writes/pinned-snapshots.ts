/**
 * Keeps what a serial partition held at the heads that readers have pinned, while writes continue.
 *
 * Replicas keep no old values. So while a head is pinned, the owner reads each record that it is about to replace, and
 * keeps it in memory. Appends and new keys cost none. All readers of a partition share these records, so a reader needs
 * to know only its head. A pin may end at any time.
 */
import {
  frameCounter,
  frameIsEraser,
  framePutKey,
  type IndexRange,
  itemsOf,
  LIMITS,
  type PackedGroup,
  putKey,
} from '@mendlog/core';
import type { Timer } from '@mendlog/transport/runtime';
import { KEYS_BYTES_MAX } from '../../protocol/packed-writes.ts';
import type { Uses } from '../../replica/extension-host.ts';

interface PinningBallot {
  readonly head: number;
  /** Rejects once another ballot has started, whose writes this node may not have seen. */
  confirm(): Promise<void>;
}

interface Replaced {
  readonly frame: Uint8Array;
  /** The counter of the record that has replaced it. */
  readonly by: number;
}

/** The pinned heads of one partition, from `lowest` to `highest`. */
interface Pins {
  readonly ballot: PinningBallot;
  readonly replaced: Map<string, Replaced[]>;
  lowest: number;
  highest: number;
  /** The lowest head that was read since the timer started. */
  lowestRead: number | undefined;
  /** No eraser has a higher counter. */
  erasedTo: number;
  timer?: Timer;
}

type PinOptions = Uses<'runtime' | 'keyReads'>;

/** The partitions with pins on a node, the memory of all their records, and how long a pin waits for its reader. */
const PIN_LIMITS = { partitionsMax: 4096, bytesMax: 256 * 1024 * 1024, idleMsMin: 30_000 };
/** The reads that a write waits for. If they do not cover the records that it replaces, the pins end. */
const READS_MAX = 16;
/** The memory that a kept record takes beside its bytes and its key. */
const RECORD_OVERHEAD_BYTES = 512;

export class PinnedHeads {
  readonly #options: PinOptions;
  readonly #limits: typeof PIN_LIMITS;
  readonly #pins = new Map<string, Pins>();
  #bytes = 0;

  constructor(options: PinOptions, limits = PIN_LIMITS) {
    this.#options = options;
    this.#limits = limits;
  }

  /** Pins a ballot's head. Call it between two batches. Returns false if too many partitions have pins. */
  pin(partition: string, ballot: PinningBallot): boolean {
    const { head } = ballot;
    const pins = this.#pins.get(partition);
    if (pins?.ballot === ballot) {
      pins.highest = head;
      pins.lowestRead ??= head;
      return true;
    }
    this.end(partition);
    if (this.#pins.size >= this.#limits.partitionsMax) return false;
    const first = {
      ballot,
      replaced: new Map(),
      lowest: head,
      highest: head,
      lowestRead: head,
      erasedTo: head,
    };
    this.#pins.set(partition, first);
    this.#expireLater(partition, first);
    return true;
  }

  /** Also pins an earlier head, if no key was written from there to a head that is still pinned. */
  pinUnchanged(partition: string, { from: head, to }: IndexRange): void {
    const pins = this.#pins.get(partition);
    if (pins === undefined || to < pins.lowest) return;
    pins.lowest = Math.min(pins.lowest, head);
    pins.lowestRead = Math.min(pins.lowestRead ?? head, head);
  }

  /**
   * Resolves to the records at a head that a read which has just ended may have missed, and to whether any have been
   * erased since, which cannot be kept. Resolves to undefined if the head is not pinned.
   */
  async replacedSince(
    partition: string,
    head: number,
  ): Promise<{ frames: Uint8Array[]; mayHaveErasers: boolean } | undefined> {
    const pins = this.#pins.get(partition);
    if (pins === undefined) return undefined;
    const isCurrent = await pins.ballot.confirm().then(
      () => true,
      () => false,
    );
    if (!isCurrent || this.#pins.get(partition) !== pins || head < pins.lowest || head > pins.highest)
      return undefined;
    pins.lowestRead = Math.min(pins.lowestRead ?? head, head);
    const frames = [...pins.replaced.values()].flatMap(
      (records) => records.find(({ frame, by }) => frameCounter(frame) <= head && head < by)?.frame ?? [],
    );
    return { frames, mayHaveErasers: pins.erasedTo > head };
  }

  /** Keeps the records that a run replaces. Call it before the run is published. Never rejects. */
  async keepReplaced(run: PackedGroup): Promise<void> {
    const { partition } = run;
    const pins = this.#pins.get(partition);
    if (pins === undefined) return;
    const written = new Map<string, number>();
    for (const frame of itemsOf(run)) {
      if (frameIsEraser(frame)) pins.erasedTo = Math.max(pins.erasedTo, frameCounter(frame));
      const key = framePutKey(frame);
      // A record above the highest pin is of no use.
      if (key !== undefined && (pins.replaced.get(key)?.at(-1)?.by ?? 0) <= pins.highest)
        written.set(key, frameCounter(frame));
    }
    for (let [left, reads] = [[...written], 0]; left.length > 0; reads++) {
      if (reads === READS_MAX) return this.end(partition);
      const queries = left.slice(0, LIMITS.rangesMax).map(([key]) => ({ partition, key: putKey(key) }));
      const how = { repair: 'off', bytesMax: KEYS_BYTES_MAX, isAdmitted: true } as const;
      const outcomes = await this.#options.keyReads.read(queries, 'QUORUM', how);
      const hasFailed = outcomes.some((outcome) => !outcome.ok && outcome.error.code !== 'TOO_LARGE');
      if (hasFailed || this.#pins.get(partition) !== pins) return this.end(partition);
      for (const [i, [key, by]] of left.entries()) {
        const outcome = outcomes[i];
        // @mutation pin-keeps-nothing
        if (outcome?.ok && outcome.frame) this.#keep(pins, key, { frame: outcome.frame, by });
      }
      if (this.#bytes > this.#limits.bytesMax) return this.end(partition);
      left = left.filter((_, i) => !outcomes[i]?.ok);
    }
  }

  end(partition: string): void {
    const pins = this.#pins.get(partition);
    if (pins === undefined) return;
    this.#options.runtime.clearTimeout(pins.timer);
    this.#raise(pins, Number.POSITIVE_INFINITY);
    this.#pins.delete(partition);
  }

  endAll(): void {
    for (const partition of this.#pins.keys()) this.end(partition);
  }

  #keep(pins: Pins, key: string, { frame, by }: Replaced): void {
    // A record that is published once more finds itself.
    if (frameCounter(frame) > pins.highest || frameCounter(frame) >= by) return;
    // A view would keep a whole message in memory.
    pins.replaced.getOrInsert(key, []).push({ frame: new Uint8Array(frame), by });
    this.#bytes += bytesOf(key, frame);
  }

  /** Ends the pins below the lowest head that is read in a period, and all if none is. */
  #expireLater(partition: string, pins: Pins): void {
    const expire = (): void => {
      const { lowestRead } = pins;
      pins.lowestRead = undefined;
      if (lowestRead === undefined) this.end(partition);
      else {
        this.#raise(pins, lowestRead);
        this.#expireLater(partition, pins);
      }
    };
    pins.timer = this.#options.runtime.setTimeout(expire, this.#limits.idleMsMin).unref();
  }

  #raise(pins: Pins, lowest: number): void {
    pins.lowest = lowest;
    for (const [key, records] of pins.replaced) {
      const needed = records.filter(({ by }) => by > lowest);
      for (const { frame, by } of records) if (by <= lowest) this.#bytes -= bytesOf(key, frame);
      if (needed.length > 0) pins.replaced.set(key, needed);
      else pins.replaced.delete(key);
    }
  }
}

function bytesOf(key: string, frame: Uint8Array): number {
  return key.length + frame.length + RECORD_OVERHEAD_BYTES;
}
