/** Finds out whether retention would delete records as soon as they are restored or imported. */
import { frameIsEraser, frameIsTombstone, frameTimeMs, MendlogError, readFrame } from '@mendlog/core';
import type { Retention, RetentionRule } from '@mendlog/core/extensions';

export class ExpiredRecords {
  /** The option or rule that has the limits, for messages. */
  readonly cause: string;
  readonly #limits: Retention;
  readonly #used: { readonly records: number; readonly bytes: number };
  readonly #isRule: boolean;
  readonly #nowMs = Date.now();
  #records = 0;
  #bytes = 0;
  /** A rule deletes nothing from the first live key on. */
  #isHeldByKey = false;

  /** `own` is the partition's retention, which replaces the rule. What is `used` already counts toward the limits. */
  constructor(own: Retention | undefined, rule: RetentionRule | undefined, used = { records: 0, bytes: 0 }) {
    const { maxAgeMs, maxTotalBytes } = rule ?? {};
    this.#used = used;
    this.#limits = own ?? { maxAgeMs, maxBytes: maxTotalBytes };
    this.#isRule = own === undefined;
    this.cause = this.#isRule
      ? `the retention rule ${rule?.pattern}`
      : `the retention ${JSON.stringify(own)}`;
  }

  /** Whether later records no longer matter to an age limit. */
  get isAgeKnown(): boolean {
    return this.#records > 0 || this.#isHeldByKey;
  }

  /** Adds the next records, and returns whether retention would delete any so far. */
  add(frames: readonly Uint8Array[]): boolean {
    const { maxAgeMs = Number.POSITIVE_INFINITY, maxRecords, maxBytes } = this.#limits;
    for (const frame of frames) {
      if (frameIsTombstone(frame) || frameIsEraser(frame)) continue;
      this.#isHeldByKey ||= this.#isRule && readFrame(frame).key !== undefined;
      if (this.#isHeldByKey) return false;
      this.#records++;
      this.#bytes += frame.length;
      if (frameTimeMs(frame) < this.#nowMs - maxAgeMs) return true;
    }
    const [records, bytes] = [this.#used.records + this.#records, this.#used.bytes + this.#bytes];
    return records > (maxRecords ?? records) || bytes > (maxBytes ?? bytes);
  }

  /** Adds the records that an import is about to store. Throws BAD_CONFIG if retention would delete any. */
  expectKept(partition: string, frames: readonly Uint8Array[]): void {
    if (frames.length > 0 && this.add(frames))
      throw new MendlogError(
        'BAD_CONFIG',
        `${this.cause} may delete imported records of ${partition} at once: give the partition a longer retention of its own, or accept that with --allow-expired (allowExpired)`,
      );
  }
}
