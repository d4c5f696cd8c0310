/** Counts the restored records that a partition's retention will not keep. */
import { frameIsEraser, frameIsTombstone, frameTimeMs } from '@mendlog/core';
import type { Retention } from '@mendlog/core/extensions';

export class ExpiredRecords {
  readonly #retention: Retention;
  readonly #oldestMs: number;
  records = 0;
  #bytes = 0;
  #tooOld = 0;

  constructor(retention: Retention, nowMs: number) {
    this.#retention = retention;
    this.#oldestMs = nowMs - (retention.maxAgeMs ?? nowMs);
  }

  add(frames: readonly Uint8Array[]): void {
    for (const frame of frames) {
      if (frameIsTombstone(frame) || frameIsEraser(frame)) continue;
      this.records++;
      this.#bytes += frame.length;
      if (frameTimeMs(frame) < this.#oldestMs) this.#tooOld++;
    }
  }

  /** The number of records that retention will delete. For a size limit, it assumes records of equal size. */
  get count(): number {
    const { maxRecords = this.records, maxBytes = this.#bytes } = this.#retention;
    const tooLarge = this.#bytes > maxBytes ? Math.ceil(this.records * (1 - maxBytes / this.#bytes)) : 0;
    return Math.max(this.#tooOld, this.records - maxRecords, tooLarge);
  }
}
