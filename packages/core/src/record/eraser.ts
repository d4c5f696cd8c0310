/**
 * Erasers. An eraser is a record that removes one append, its victim, and keeps it from being stored again.
 *
 * Replicas keep only the highest attempt of an append key. An eraser has the key of its victim and an attempt number
 * that no append can have, so every repair mechanism spreads it, and none brings the victim back. For a victim without
 * an append key, its version serves as the key, since both have the same size. An eraser's version exceeds its
 * victim's, so it is never trimmed first, and it is never purged. Its value is the victim's version and write time.
 * Readers do not see erasers.
 */
import { MendlogError } from '../errors/mendlog-error.ts';
import { decodeFrame, ERASER_ATTEMPT, frameAppendKeyAt, frameIsEraser, type LogRecord } from './record.ts';
import { formatVersion, readVersion, VERSION_BYTES, type Version, writeVersion } from './versions-and-ids.ts';

/** An eraser before it has a version. */
export type Eraser = Required<Pick<LogRecord, 'value' | 'append' | 'eraser'>>;

/** Identifies an erased record, without anything of its value. */
export interface ErasedRecord {
  /** The version that the record had. */
  readonly version: string;
  /** The hexadecimal key that all attempts of the append share. */
  readonly appendKey: string;
}

/** The eraser for a frame. Undefined for a put, a tombstone or an eraser. */
export function eraserOf(frame: Uint8Array): Eraser | undefined {
  const { version, timeMs, key, append, eraser } = decodeFrame(frame);
  if (key !== undefined || eraser) return undefined;
  const value = Uint8Array.from(`${formatVersion(version)} ${timeMs}`, (letter) => letter.charCodeAt(0));
  return { value, append: { id: append?.id ?? versionKey(version), attempt: ERASER_ATTEMPT }, eraser: true };
}

/** The record that an eraser removes. */
export function victimOf({ value, append }: Pick<LogRecord, 'value' | 'append'>): ErasedRecord {
  const [version = ''] = String.fromCharCode(...value).split(' ');
  return {
    version,
    appendKey: append?.id.toHex() ?? '',
  };
}

/** An erased record in a receipt. Its write time, if known, tells it from others with the same version. */
export interface TimedErasedRecord extends ErasedRecord {
  readonly timeMs?: number;
}

/** Like victimOf(), with the write time. */
export function timedVictimOf(eraser: Pick<LogRecord, 'value' | 'append'>): TimedErasedRecord {
  return { ...victimOf(eraser), timeMs: Number(String.fromCharCode(...eraser.value).split(' ')[1]) };
}

/** The key under which a record without an append key is erased. */
export function versionKey(version: Version): Uint8Array {
  const key = new Uint8Array(VERSION_BYTES);
  writeVersion(new DataView(key.buffer), 0, version);
  return key;
}

/**
 * Returns the victim's version if the frame is the eraser of a record without an append key: it has an eraser's attempt
 * number, and its key is an encoded version. Otherwise returns undefined.
 */
export function keylessVictimOf(frame: Uint8Array): Version | undefined {
  const at = frameAppendKeyAt(frame, 0);
  // A version begins with a 53-bit counter, so its top 11 bits are zero. A generated key begins with a timestamp, which
  // is higher.
  if (at === 0 || frame[at - 1] !== ERASER_ATTEMPT || frame[at] !== 0 || (frame[at + 1] as number) >= 0x20)
    return undefined;
  return readVersion(new DataView(frame.buffer, frame.byteOffset), at);
}

/**
 * Keeps a client's valid draft at `start` from acting as an eraser. Throws BAD_REQUEST if it is one, and lowers its
 * attempt number if that could outrank one.
 */
export function makeOrdinary(bytes: Uint8Array, start: number): void {
  const at = frameAppendKeyAt(bytes, start);
  if (at === 0 || bytes[at - 1] !== ERASER_ATTEMPT) return;
  if (frameIsEraser(bytes, start))
    throw new MendlogError('BAD_REQUEST', 'a write cannot contain an eraser: use erase');
  // A caller may give an ordinary retry any attempt.
  // @mutation last-attempt-outranks-eraser
  bytes[at - 1] = ERASER_ATTEMPT - 1;
}

/** The frames that readers see. */
export function withoutErasers(frames: readonly Uint8Array[]): readonly Uint8Array[] {
  return frames.some((frame) => frameIsEraser(frame))
    ? frames.filter((frame) => !frameIsEraser(frame))
    : frames;
}
