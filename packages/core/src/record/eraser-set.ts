/** A set of erasers (records that erase another record), which recognizes their victims outside their partition. */
import { eraserOf, type TimedErasedRecord, victimOf } from './eraser.ts';
import { decodeFrame, frameHasKey, frameIsEraser } from './record.ts';

export class EraserSet {
  /** Two names for each victim: its append key, and its version, with its write time if that is known. */
  readonly #names = new Set<string>();

  get isEmpty(): boolean {
    return this.#names.size === 0;
  }

  /** Adds the frame if it is an eraser. */
  add(frame: Uint8Array): void {
    if (!frameIsEraser(frame)) return;
    const eraser = decodeFrame(frame);
    this.#names.add(victimOf(eraser).appendKey).add(String.fromCharCode(...eraser.value));
  }

  /** Adds a victim from a receipt. If it has no write time, the receipt must be for the partition of the tested frames. */
  addVictim({ version, appendKey, timeMs }: TimedErasedRecord): void {
    this.#names.add(appendKey).add(timeMs === undefined ? version : `${version} ${timeMs}`);
  }

  /**
   * Whether the set has the eraser of a record, by its append key or by its version and write time. A version alone can
   * recur in other partitions and clusters. A key alone would miss a victim that had lost its key in a mirror's archive.
   * A victim without a write time matches by its key or by its version alone.
   */
  erases(frame: Uint8Array): boolean {
    const eraser = this.isEmpty ? undefined : eraserOf(frame);
    if (eraser === undefined) return false;
    const { appendKey, version } = victimOf(eraser);
    if (frameHasKey(frame) && this.#names.has(appendKey)) return true;
    return this.#names.has(version) || this.#names.has(String.fromCharCode(...eraser.value));
  }
}
