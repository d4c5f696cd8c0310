/** Test records with hand-picked counters, origins and keys. */
import {
  compareVersions,
  encodeFrame,
  frameVersion,
  type ListingEntry,
  type LogRecord,
  originFromBits,
  type PackedGroup,
  packItems,
  TAG_BYTES,
  type Version,
  type VersionRange,
} from '@mendlog/core';
import type { StoreEngine } from './store-engine.ts';

export type TagKeys = Pick<StoreEngine, 'kernel' | 'tagKeyOf'>;

export type Keyed = Pick<LogRecord, 'key' | 'tombstone' | 'append'>;

export function version(counter: number, origin: number | bigint = 1): Version {
  return { counter, origin: originFromBits(BigInt(origin)) };
}

/** Encodes a record without a key. `value` must be ASCII. */
export function frame(counter: number, value = '', origin: number | bigint = 1): Uint8Array {
  return keyedFrame(version(counter, origin), value, {});
}

export function keyedFrame(version: Version, value: string, keyed: Keyed & { timeMs?: number }): Uint8Array {
  return encodeFrame({ version, timeMs: 1_000, value: ascii(value), ...keyed });
}

export function groupOf(partition: string, frames: readonly Uint8Array[]): PackedGroup {
  return packItems(partition, frames);
}

/** Consecutive counters, both ends included. */
export function counters(from: number, to: number): number[] {
  return Array.from({ length: to - from + 1 }, (_, i) => from + i);
}

/** Records without a key, with consecutive counters, both ends included. */
export function framesFrom(from: number, to: number, value = ''): Uint8Array[] {
  return counters(from, to).map((counter) => frame(counter, value));
}

export function countersOf(frames: readonly Uint8Array[]): number[] {
  return frames.map((bytes) => frameVersion(bytes).counter);
}

function ascii(text: string): Uint8Array {
  return Uint8Array.from(text, (character) => character.charCodeAt(0));
}

export function byVersion(a: Uint8Array, b: Uint8Array): number {
  return compareVersions(frameVersion(a), frameVersion(b));
}

export function bytesOf(frames: readonly Uint8Array[]): number {
  return frames.reduce((sum, { length }) => sum + length, 0);
}

export function tagOfFrame({ kernel, tagKeyOf }: TagKeys, partition: string, bytes: Uint8Array): Uint8Array {
  const tag = new Uint8Array(TAG_BYTES);
  kernel.tags(tagKeyOf(partition), bytes, Uint32Array.of(bytes.length), tag);
  return tag;
}

/** The listing entry of a frame. */
export function entryOf(tags: TagKeys, partition: string, bytes: Uint8Array): ListingEntry {
  return { version: frameVersion(bytes), tag: tagOfFrame(tags, partition, bytes) };
}

/** Those of some ascending frames that are in a range, in its order. */
export function framesWithin(
  frames: readonly Uint8Array[],
  range: Omit<VersionRange, 'limit'>,
): Uint8Array[] {
  const isInside = (at: Version) =>
    compareVersions(at, range.from) >= 0 && compareVersions(at, range.to) <= 0;
  const inside = frames.filter((one) => isInside(frameVersion(one)));
  return range.descending === true ? inside.reverse() : inside;
}
