/** The records of a block in memory, and ways to select and join them. */
import { itemStart } from '@mendlog/core';
import { lowerBound } from '../bytes/lower-bound.js';

/** Consecutive frames, ascending by address. */
export interface BlockRecords {
  readonly bytes: Uint8Array;
  readonly ends: Uint32Array;
  readonly addresses: Float64Array;
}

/** The records of a block from `from` up to `to`. */
export interface BlockPart {
  readonly of: BlockRecords;
  readonly from: number;
  readonly to: number;
}

/** The records whose addresses are from `first` to `last`. */
export function partBetween(of: BlockRecords, first: number, last: number): BlockPart {
  const { addresses } = of;
  const from = lowerBound(addresses.length, (i) => (addresses[i] as number) < first);
  return { of, from, to: lowerBound(addresses.length, (i) => (addresses[i] as number) <= last) };
}

/** The runs of records whose flag has this value. */
export function partsWhere(of: BlockRecords, flags: Uint8Array, flag: 0 | 1): BlockPart[] {
  const parts: BlockPart[] = [];
  for (let from = flags.indexOf(flag); from >= 0; ) {
    const to = flags.indexOf(1 - flag, from);
    parts.push({ of, from, to: to < 0 ? flags.length : to });
    from = to < 0 ? to : flags.indexOf(flag, to);
  }
  return parts;
}

export function bytesOf({ of, from, to }: BlockPart): number {
  return itemStart(of, to) - itemStart(of, from);
}

/** Copies the parts into one block. */
export function joinParts(parts: readonly BlockPart[]): BlockRecords {
  const records = parts.reduce((sum, { from, to }) => sum + to - from, 0);
  const bytes = Buffer.allocUnsafeSlow(parts.reduce((sum, part) => sum + bytesOf(part), 0));
  const [ends, addresses] = [new Uint32Array(records), new Float64Array(records)];
  let [record, at] = [0, 0];
  for (const { of, from, to } of parts) {
    const start = itemStart(of, from);
    const frames = of.bytes.subarray(start, itemStart(of, to));
    bytes.set(frames, at);
    for (let i = from; i < to; i++, record++) {
      ends[record] = (of.ends[i] as number) - start + at;
      addresses[record] = of.addresses[i] as number;
    }
    at += frames.length;
  }
  return { bytes, ends, addresses };
}
