// Builds versions, record frames, groups and hints with chosen counters and origins, without a coordinator.
import {
  encodeDraft,
  encodeFrame,
  encodePacked,
  type HintBatch,
  itemsOf,
  type LogRecord,
  originFromBits,
  type PackedGroup,
  packItems,
  VERSION_BYTES,
  type Version,
} from '@mendlog/core';
import type { HintState } from '@mendlog/core/repair';

export function version(counter: number, origin: number | bigint = 1): Version {
  return { counter, origin: originFromBits(BigInt(origin)) };
}

export function frame(counter: number, value = '', origin: number | bigint = 1): Uint8Array {
  return encodeFrame({ version: version(counter, origin), timeMs: 1_000, value: Buffer.from(value) });
}

/** Only for keyed records. */
export function frameOf(
  counter: number,
  value: string,
  keyed: Partial<Pick<LogRecord, 'key' | 'append' | 'tombstone'>>,
): Uint8Array {
  return encodeFrame({ version: version(counter), timeMs: 1_000, value: Buffer.from(value), ...keyed });
}

export function groupOf(partition: string, frames: readonly Uint8Array[]): PackedGroup {
  return packItems(partition, frames);
}

/** Consecutive counters, both ends included. */
export function counters(from: number, to: number): number[] {
  return Array.from({ length: to - from + 1 }, (_, i) => from + i);
}

/** Values as an append sends them. */
export function draftsOf(partition: string, values: readonly Uint8Array[]): PackedGroup {
  return packItems(
    partition,
    values.map((value) => encodeDraft({ value })),
  );
}

/** For records of one partition; with `carried` they lie in the hint itself. */
export function hintFor(
  target: string,
  group: PackedGroup,
  { carried = false, ...state }: { carried?: boolean } & Partial<HintState> = {},
): HintBatch {
  const versions = Buffer.concat([...itemsOf(group)].map((item) => item.subarray(2, 2 + VERSION_BYTES)));
  return {
    target,
    groups: [{ partition: group.partition, versions }],
    ...{ createdAtMs: Date.now(), attempts: 0, nextAttemptAtMs: 0 },
    ...state,
    ...(carried ? { payload: Buffer.from(encodePacked([group])) } : {}),
  };
}
