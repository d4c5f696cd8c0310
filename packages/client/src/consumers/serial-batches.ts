/**
 * Turns the arrivals of a serial partition into batches of whole writes in counter order (I38). A tail cannot give
 * these: its pages end anywhere, and repair brings a replica single records, late.
 *
 * The tail still decides what must be handled, so its cursor means what it does for any consumer. Each arrival is
 * completed to its unit, and preceded by all records below it that were not read yet. The cursor lists the handled
 * versions as delivered, so they are skipped when the tail reaches them. Any other arrival below what was read, as after
 * an import, is delivered with its own unit.
 */
import { frameCounter, frameTimeMs, frameVersion } from '@mendlog/core';
import {
  hasVersion,
  type Tail,
  type TailCursor,
  type TailedFrame,
  type VersionRun,
  withVersion,
} from '@mendlog/transport/tail';
import type { Batch, BatchReader } from './batch-reader.ts';
import type { ConsumeSettings } from './consume-options.ts';
import type { Term } from './consumer-lease.ts';
import { byVersion, type SerialSource, SerialUnits } from './serial-units.ts';

interface SerialParts extends SerialSource {
  readonly settings: ConsumeSettings;
  readonly tail: Tail;
  readonly arrivals: BatchReader;
}

export class SerialBatches {
  /** The counter up to which the partition has been read. */
  readTo: number;
  readonly #parts: SerialParts;
  readonly #units: SerialUnits;
  readonly #sinceMs: number;
  readonly #batches: AsyncGenerator<Batch, never, undefined>;
  #handled: readonly VersionRun[];
  #head = 0;

  constructor(parts: SerialParts, { cursor, position, sinceMs = 0 }: Term) {
    this.readTo = position;
    this.#parts = parts;
    this.#units = new SerialUnits(parts);
    this.#sinceMs = sinceMs;
    this.#handled = cursor?.delivered ?? [];
    this.#batches = this.#read(cursor);
  }

  /** Waits for the next batch. Rejects if the tail fails, or a read fails for good. */
  async next(): Promise<Batch> {
    return (await this.#batches.next()).value;
  }

  async *#read(start: TailCursor | undefined): AsyncGenerator<Batch, never, undefined> {
    const { batchRecordsMax, batchBytesMax } = this.#parts.settings;
    for (let passed = start; ;) {
      const { records: arrivals, cursor: end, isFlushed } = await this.#parts.arrivals.next(this.#isWanted);
      const ahead = arrivals.toReversed();
      let [records, bytes]: [TailedFrame[], number] = [[], 0];
      for await (const unit of this.#unitsFor(arrivals.map(({ frame }) => frame).sort(byVersion))) {
        if (records.length >= batchRecordsMax || bytes >= batchBytesMax) {
          yield { records, cursor: records.at(-1)?.cursor, isFlushed: false };
          [records, bytes] = [[], 0];
        }
        // The tail's position moves only past arrivals that are handled. Before the first, it is the store's start.
        passed ??= { ...(arrivals[0] as TailedFrame).cursor, arrival: 0, ordinal: 0 };
        for (const frame of this.#admitted(unit, passed.lowWater)) {
          while (ahead.length > 0 && byVersion((ahead.at(-1) as TailedFrame).frame, frame) <= 0)
            passed = (ahead.pop() as TailedFrame).cursor;
          const seenTo = Math.min(passed.seenTo ?? 0, this.readTo);
          records.push({ frame, cursor: { ...passed, seenTo, delivered: this.#handled } });
          bytes += frame.length;
        }
      }
      passed = end ?? passed;
      this.readTo = Math.max(this.readTo, end?.seenTo ?? 0);
      yield { records, cursor: end && { ...end, delivered: this.#handled }, isFlushed };
    }
  }

  /** Yields the units that have to be handled before the tail's cursor may pass these arrivals, which ascend. */
  async *#unitsFor(wanted: readonly Uint8Array[]): AsyncGenerator<Uint8Array[], void, undefined> {
    const [first, last] = [wanted[0], wanted.at(-1)];
    if (first === undefined || last === undefined) return;
    const [units, highest] = [this.#units, frameCounter(last)];
    if (highest > this.#head || frameCounter(first) <= this.readTo) {
      this.#head = Math.max(highest, await units.head());
      // A cluster that was restored from a backup uses its counters again.
      if (this.#head < this.readTo) this.readTo = frameCounter(first) - 1;
    }
    const head = this.#head;
    for (const late of wanted.filter((frame) => frameCounter(frame) <= this.readTo)) {
      if (!this.#isWanted(late)) continue;
      for await (const unit of units.read({ from: await units.startOf(late), last: late, head }, []))
        if (unit.some((frame) => byVersion(frame, late) === 0)) yield unit;
    }
    const fresh = wanted.filter((frame) => frameCounter(frame) > this.readTo);
    if (fresh[0] === undefined) return;
    // A consumer that begins at the end of a replica may begin within a write.
    const isFirst = this.#handled.length === 0 && this.readTo > 0;
    const from = Math.min(this.readTo + 1, isFirst ? await units.startOf(fresh[0]) : highest);
    for await (const unit of units.read({ from, last, head }, fresh)) {
      // The tail will not miss what is skipped beyond its position, so a trim there has to be reported now.
      const beyond = unit.filter((frame) => frameCounter(frame) > highest);
      if (beyond.some((frame, i) => frameCounter(frame) > highest + 1 + i))
        this.#parts.tail.reportGaps(await units.watermarks());
      yield unit;
    }
  }

  /**
   * Yields the wanted records of a unit, and counts each as handled. They form one run, even if overwritten keys have
   * left holes, so that a unit is remembered or forgotten as a whole. A lost record may yet be repaired, and stays out.
   */
  *#admitted(unit: readonly Uint8Array[], lowWater: number): Generator<Uint8Array> {
    let run: VersionRun | undefined;
    for (const frame of unit) {
      if (!this.#isWanted(frame)) continue;
      const version = frameVersion(frame);
      this.#handled =
        run === undefined || run.to < this.#units.lostTo
          ? withVersion(this.#handled, version, lowWater)
          : this.#handled.with(-1, { ...run, to: version.counter });
      run = this.#handled.at(-1);
      this.readTo = Math.max(this.readTo, version.counter);
      yield frame;
    }
  }

  readonly #isWanted = (frame: Uint8Array): boolean =>
    frameTimeMs(frame) >= this.#sinceMs && !hasVersion(this.#handled, frameVersion(frame));
}
