/**
 * Bounds on the event times of a block's records. They are stored apart from the records, so a search can rule out even
 * records that are lost.
 */
import type { DetectedTimes, TimeWindow } from '@mendlog/core';
import { joinTimes, NO_TIME } from '@mendlog/query';
import { SUMMARY_RULES } from './token-filter.ts';

export interface EventTimes {
  /** The value of SUMMARY_RULES when the times were extracted. */
  readonly rules: number;
  readonly times: TimeWindow;
  readonly detectedTimes: DetectedTimes;
}

const PACKED_BYTES = 7 * 8;

/** Encodes event-time bounds as seven little-endian doubles. */
export function packEventTimes({ rules, times, detectedTimes: { absolute, local } }: EventTimes): Uint8Array {
  const packed = Buffer.alloc(PACKED_BYTES);
  const numbers = [rules, ...[times, absolute, local].flatMap(({ fromMs, toMs }) => [fromMs, toMs])];
  for (const [i, number] of numbers.entries()) packed.writeDoubleLE(number, 8 * i);
  return packed;
}

/**
 * Merges packed bounds into bounds that cover them all. Returns undefined if one is missing or has another
 * SUMMARY_RULES version.
 */
export function joinEventTimes(packed: readonly (Uint8Array | undefined)[]): Uint8Array | undefined {
  let [times, absolute, local] = [NO_TIME, NO_TIME, NO_TIME];
  for (const one of packed.map(unpackEventTimes)) {
    if (one?.rules !== SUMMARY_RULES) return undefined;
    times = joinTimes(times, one.times);
    absolute = joinTimes(absolute, one.detectedTimes.absolute);
    local = joinTimes(local, one.detectedTimes.local);
  }
  return packEventTimes({ rules: SUMMARY_RULES, times, detectedTimes: { absolute, local } });
}

export function unpackEventTimes(packed: Uint8Array | undefined): EventTimes | undefined {
  if (packed?.length !== PACKED_BYTES) return undefined;
  const view = new DataView(packed.buffer, packed.byteOffset);
  const numberAt = (i: number): number => view.getFloat64(8 * i, true);
  const windowAt = (i: number): TimeWindow => ({ fromMs: numberAt(i), toMs: numberAt(i + 1) });
  return {
    rules: numberAt(0),
    times: windowAt(1),
    detectedTimes: { absolute: windowAt(3), local: windowAt(5) },
  };
}
