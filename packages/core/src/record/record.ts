/**
 * Records and their canonical encoding, the frame.
 *
 *   0      1      2            10          18         26
 *   +------+------+------------+-----------+----------+-----+----------...
 *   |format| flags| counter u64| origin u64| timeMs   | key | value
 *   +------+------+------------+-----------+----------+-----+----------...
 *
 *   flag 1  the record has a put key:     bytes u16 | key
 *   flag 2  it is a tombstone:            with a put key, and without a value
 *   flag 4  it has an append key:         attempt u8 | key 16
 *   flag 8  it is an eraser (eraser.ts):  with an append key, and the attempt 255
 *
 * Numbers are big-endian. A record has exactly one encoding: replicas hash frames, so two encodings would
 * look like a permanent divergence. Decoders reject unknown flags rather than drop their data.
 */

import { BufferViews } from '../common/bytes.ts';
import { LIMITS } from '../common/limits.ts';
import { MendlogError } from '../errors/mendlog-error.ts';
import {
  APPEND_KEY_BYTES,
  APPEND_NAMESPACE,
  appendKey,
  inNamespace,
  keyText,
  PUT_NAMESPACE,
  putKey,
  type RecordKey,
} from './record-key.ts';
import { readCounter, readVersion, VERSION_BYTES, type Version, writeVersion } from './versions-and-ids.ts';

export interface LogRecord {
  readonly version: Version;
  /** Wall clock of the coordinator, milliseconds since 1970. Never used to order records. */
  readonly timeMs: number;
  readonly value: Uint8Array;
  /** The put key. */
  readonly key?: string;
  /** Set if this record deletes its key. A tombstone has no value. */
  readonly tombstone?: true;
  /** The append key, and the number of the attempt, from 0 to 255. */
  readonly append?: { readonly id: Uint8Array; readonly attempt: number };
  /** Set if this record erases the append with its key. */
  readonly eraser?: true;
}

const FRAME_FORMAT = 1;
const FLAG_PUT_KEY = 1;
const FLAG_TOMBSTONE = 2;
const FLAG_APPEND_KEY = 4;
const FLAG_ERASER = 8;
const FLAGS_KNOWN: readonly number[] = [
  0,
  FLAG_PUT_KEY,
  FLAG_PUT_KEY | FLAG_TOMBSTONE,
  FLAG_APPEND_KEY,
  FLAG_APPEND_KEY | FLAG_ERASER,
];
/** The attempt number of an eraser, which outranks every attempt of an append. */
export const ERASER_ATTEMPT = 255;
/** Offset of the version in a frame. */
export const FRAME_VERSION_AT = 2;
/** Offset of the 8-byte timestamp. */
export const FRAME_TIME_AT = FRAME_VERSION_AT + VERSION_BYTES;
/** Header size, excluding any key. */
export const FRAME_HEADER_BYTES = FRAME_TIME_AT + 8;
const KEY_LENGTH_BYTES = 2;
const FRAME_APPEND_KEY_BYTES = 1 + APPEND_KEY_BYTES;
/** Offset of the counter in an append key: see append-keys.ts. */
const APPEND_COUNTER_AT = 6;
export const FRAME_BYTES_MAX =
  FRAME_HEADER_BYTES + KEY_LENGTH_BYTES + LIMITS.keyBytesMax + LIMITS.valueBytesMax;
/** Offset of the origin and timestamp, which are zero in a draft. */
const DRAFT_ZEROS_AT = FRAME_VERSION_AT + 8;
const UINT32 = 2 ** 32;
const NO_KEY = new Uint8Array(0);
/** Caches the DataView of the last buffer, because consecutive frames usually come from the same message. */
const views = new BufferViews();

export function encodeFrame(record: LogRecord): Uint8Array {
  const { value } = record;
  const part = keyPart(record);
  const frame = new Uint8Array(FRAME_HEADER_BYTES + part.length + value.length);
  frame[0] = FRAME_FORMAT;
  frame[1] = flagsOf(record);
  stampDraft(new DataView(frame.buffer), 0, record.version, record.timeMs);
  frame.set(part, FRAME_HEADER_BYTES);
  frame.set(value, FRAME_HEADER_BYTES + part.length);
  return frame;
}

/**
 * A record without a version yet. The writer encodes it as a frame with zero version and time, and the
 * coordinator fills in both in place. The counter field may hold a floor that the version must exceed.
 */
export interface Draft {
  readonly flags: number;
  readonly keyPart: Uint8Array;
  readonly value: Uint8Array;
  /**
   * Set if `keyPart` is shared by a run of appends, whose keys differ only in their counter (append-keys.ts): the
   * number to add to that counter to get this draft's key.
   */
  readonly keyOffset?: number;
}

/** The draft of an append whose key is that of `first`, with `keyOffset` added to its counter. */
export function draftInRun(first: Draft, keyOffset: number, value: Uint8Array): Draft {
  checkValueBytes(value.length);
  return { flags: first.flags, keyPart: first.keyPart, value, keyOffset };
}

/** The key of an append's draft. */
export function appendKeyOf({ keyPart, keyOffset = 0 }: Draft): Uint8Array {
  const key = keyPart.slice(-APPEND_KEY_BYTES);
  addToKey(key, 0, keyOffset);
  return key;
}

function addToKey(bytes: Uint8Array, keyAt: number, offset: number): void {
  const at = keyAt + APPEND_COUNTER_AT;
  const counter = (bytes[at] as number) * 256 + (bytes[at + 1] as number) + offset;
  bytes[at] = counter >> 8;
  bytes[at + 1] = counter;
}

/** Makes the draft of a record. Throws BAD_REQUEST for an invalid key and TOO_LARGE for a value over the limit. */
export function draftOf(record: Omit<LogRecord, 'version' | 'timeMs'>): Draft {
  const { value } = record;
  checkValueBytes(value.length);
  return { flags: flagsOf(record), keyPart: keyPart(record), value };
}

/** Writes a draft at `offset` and returns its end. */
export function writeDraft(out: Uint8Array, offset: number, draft: Draft): number {
  const { flags, keyPart, value, keyOffset } = draft;
  out[offset] = FRAME_FORMAT;
  out[offset + 1] = flags;
  const keyAt = offset + FRAME_HEADER_BYTES;
  // For so few bytes, a loop is faster than fill().
  for (let at = offset + FRAME_VERSION_AT; at < keyAt; at++) out[at] = 0;
  if (keyPart.length > 0) out.set(keyPart, keyAt);
  if (keyOffset !== undefined) addToKey(out, keyAt + 1, keyOffset);
  out.set(value, keyAt + keyPart.length);
  return keyAt + keyPart.length + value.length;
}

/** Whether the draft is a put or a delete. */
export function draftHasPutKey({ flags }: Draft): boolean {
  return (flags & FLAG_PUT_KEY) !== 0;
}

export function draftIsTombstone({ flags }: Draft): boolean {
  return (flags & FLAG_TOMBSTONE) !== 0;
}

export function draftBytes({ keyPart, value }: Draft): number {
  return FRAME_HEADER_BYTES + keyPart.length + value.length;
}

export function encodeDraft(record: Omit<LogRecord, 'version' | 'timeMs'>): Uint8Array {
  const draft = draftOf(record);
  const frame = new Uint8Array(draftBytes(draft));
  writeDraft(frame, 0, draft);
  return frame;
}

/** Checks the draft from `start` up to `end`. Throws MALFORMED or TOO_LARGE. */
export function checkDraft(view: DataView, start: number, end: number): void {
  checkValueBytes(checkShape(view, start, end));
  draftFloor(view, start);
  if (isStamped(view, start))
    throw new MendlogError('MALFORMED', 'a draft must not have an origin or a timestamp');
}

/** The counter that the draft's version must exceed. Throws MALFORMED. */
export function draftFloor(view: DataView, start: number): number {
  return readCounter(view, start + FRAME_VERSION_AT);
}

/** Sets the counter that the version of the draft at `offset` must exceed. */
export function writeDraftFloor(out: Uint8Array, offset: number, counter: number): void {
  const view = views.of({ bytes: out });
  const at = out.byteOffset + offset + FRAME_VERSION_AT;
  view.setUint32(at, Math.floor(counter / UINT32));
  view.setUint32(at + 4, counter % UINT32);
}

/** Gives a draft its version and its time. */
export function stampDraft(view: DataView, start: number, version: Version, timeMs: number): void {
  writeVersion(view, start + FRAME_VERSION_AT, version);
  view.setUint32(start + FRAME_TIME_AT, Math.floor(timeMs / UINT32));
  view.setUint32(start + FRAME_TIME_AT + 4, timeMs % UINT32);
}

/** Clears the version and time, turning a frame back into a draft. */
export function unstampDraft(bytes: Uint8Array, start: number): void {
  bytes.fill(0, start + FRAME_VERSION_AT, start + FRAME_HEADER_BYTES);
}

/** Whether the draft at `start` has been given a version, judging by a nonzero origin or time. */
export function isStamped(view: DataView, start: number): boolean {
  for (let at = start + DRAFT_ZEROS_AT; at < start + FRAME_HEADER_BYTES; at += 4)
    if (view.getUint32(at) !== 0) return true;
  return false;
}

/** Checks a frame and reads its version. Throws MALFORMED. */
export function frameVersion(frame: Uint8Array): Version {
  const view = views.of({ bytes: frame });
  const at = frame.byteOffset;
  checkFrame(view, at, at + frame.length);
  return readVersion(view, at + FRAME_VERSION_AT);
}

/** The counter of a frame that was already checked. */
export function frameCounter(frame: Uint8Array): number {
  return readCounter(views.of({ bytes: frame }), frame.byteOffset + FRAME_VERSION_AT);
}

/** The timestamp of a frame that was already checked. */
export function frameTimeMs(frame: Uint8Array): number {
  return frameTimeAt(frame, 0);
}

/** The write time of the frame at `start`. */
export function frameTimeAt(bytes: Uint8Array, start: number): number {
  return readCounter(views.of({ bytes }), bytes.byteOffset + start + FRAME_TIME_AT);
}

/**
 * Validates the frame from `start` to `end` and returns its counter. Throws MALFORMED: a stored frame that
 * cannot be decoded would break every page that contains it.
 */
export function checkFrame(view: DataView, start: number, end: number): number {
  if (checkShape(view, start, end) > LIMITS.valueBytesMax)
    throw new MendlogError('MALFORMED', 'a frame exceeds the maximum record size');
  const counter = readCounter(view, start + FRAME_VERSION_AT);
  if (counter === 0) throw new MendlogError('MALFORMED', 'a record counter must be at least 1');
  readCounter(view, start + FRAME_TIME_AT);
  return counter;
}

/** Validates everything but the version and time. Returns the length of the value. */
function checkShape(view: DataView, start: number, end: number): number {
  const length = end - start;
  if (length < FRAME_HEADER_BYTES) throw new MendlogError('MALFORMED', 'a frame is shorter than its header');
  const format = view.getUint8(start);
  if (format !== FRAME_FORMAT) throw new MendlogError('MALFORMED', `unknown frame format ${format}`);
  const flags = view.getUint8(start + 1);
  const valueAt = flags === 0 ? FRAME_HEADER_BYTES : checkKey(view, start, length);
  return length - valueAt;
}

/** Locates the key of the frame at `start`, which must be valid and have a key. */
export function frameKeyAt(
  bytes: Uint8Array,
  start: number,
): {
  readonly namespace: number;
  readonly from: number;
  readonly to: number;
  readonly attempt: number;
  readonly isTombstone: boolean;
} {
  const flags = bytes[start + 1] as number;
  const at = start + FRAME_HEADER_BYTES;
  if ((flags & FLAG_APPEND_KEY) !== 0) {
    const [from, to] = [at + 1, at + FRAME_APPEND_KEY_BYTES];
    return { namespace: APPEND_NAMESPACE, from, to, attempt: bytes[at] as number, isTombstone: false };
  }
  const from = at + KEY_LENGTH_BYTES;
  const to = from + (bytes[at] as number) * 256 + (bytes[at + 1] as number);
  return { namespace: PUT_NAMESPACE, from, to, attempt: 0, isTombstone: (flags & FLAG_TOMBSTONE) !== 0 };
}

/** The key of a valid frame; undefined if it has none. */
export function frameKey(
  frame: Uint8Array,
): { readonly key: RecordKey; readonly attempt: number; readonly isTombstone: boolean } | undefined {
  if (!frameHasKey(frame)) return undefined;
  const { namespace, from, to, attempt, isTombstone } = frameKeyAt(frame, 0);
  return { key: inNamespace(namespace, frame.subarray(from, to)), attempt, isTombstone };
}

/** The key of a valid put or tombstone; undefined for any other frame. */
export function framePutKey(frame: Uint8Array): string | undefined {
  if (((frame[1] as number) & FLAG_PUT_KEY) === 0) return undefined;
  const { from, to } = frameKeyAt(frame, 0);
  return keyText(frame.subarray(from, to));
}

/** Whether the valid frame at `start` has a key of either kind. */
export function frameHasKey(bytes: Uint8Array, start = 0): boolean {
  return bytes[start + 1] !== 0;
}

/**
 * The offset of the append key in the valid frame at `start`, or 0 if it has none. The key is
 * APPEND_KEY_BYTES long, and the byte before it is the attempt number.
 */
export function frameAppendKeyAt(bytes: Uint8Array, start: number): number {
  return ((bytes[start + 1] as number) & FLAG_APPEND_KEY) !== 0 ? start + FRAME_HEADER_BYTES + 1 : 0;
}

/** Whether the valid frame at `start` is a tombstone. */
export function frameIsTombstone(bytes: Uint8Array, start = 0): boolean {
  return ((bytes[start + 1] as number) & FLAG_TOMBSTONE) !== 0;
}

/** Whether the valid frame at `start` is an eraser. */
export function frameIsEraser(bytes: Uint8Array, start = 0): boolean {
  return ((bytes[start + 1] as number) & FLAG_ERASER) !== 0;
}

/** The record of a frame; its value is a view on the frame's bytes. Throws MALFORMED. */
export function decodeFrame(frame: Uint8Array): LogRecord {
  const { version, timeMs, value, key } = readFrame(frame);
  if (key !== undefined)
    return frameIsTombstone(frame)
      ? { version, timeMs, value, key, tombstone: true }
      : { version, timeMs, value, key };
  if (!frameHasKey(frame)) return { version, timeMs, value };
  const { from, to, attempt } = frameKeyAt(frame, 0);
  const append = { id: new Uint8Array(frame.subarray(from, to)), attempt };
  return frameIsEraser(frame)
    ? { version, timeMs, value, append, eraser: true }
    : { version, timeMs, value, append };
}

/** Decodes a frame for readers. Omits the append key, which is costly to copy. Throws MALFORMED. */
export function readFrame(
  frame: Uint8Array,
): Pick<LogRecord, 'version' | 'timeMs' | 'value'> & { readonly key: string | undefined } {
  const view = views.of({ bytes: frame });
  const at = frame.byteOffset;
  checkFrame(view, at, at + frame.length);
  const keyAt = frameHasKey(frame) ? frameKeyAt(frame, 0) : undefined;
  return {
    version: readVersion(view, at + FRAME_VERSION_AT),
    timeMs: readCounter(view, at + FRAME_TIME_AT),
    key: keyAt?.namespace === PUT_NAMESPACE ? keyText(frame.subarray(keyAt.from, keyAt.to)) : undefined,
    value: frame.subarray(keyAt?.to ?? FRAME_HEADER_BYTES),
  };
}

/** The put key and the value of a valid draft. */
export function readDraft(draft: Uint8Array): {
  readonly key: string | undefined;
  readonly value: Uint8Array;
} {
  const keyAt = frameHasKey(draft) ? frameKeyAt(draft, 0) : undefined;
  return {
    key: keyAt?.namespace === PUT_NAMESPACE ? keyText(draft.subarray(keyAt.from, keyAt.to)) : undefined,
    value: draft.subarray(keyAt?.to ?? FRAME_HEADER_BYTES),
  };
}

function checkValueBytes(bytes: number): void {
  if (bytes <= LIMITS.valueBytesMax) return;
  throw new MendlogError(
    'TOO_LARGE',
    `a value of ${bytes} bytes is over the limit of ${LIMITS.valueBytesMax}`,
  );
}

type Keyed = Omit<LogRecord, 'version' | 'timeMs'>;

function flagsOf({ key, tombstone, append, eraser }: Keyed): number {
  return (
    (key === undefined ? 0 : FLAG_PUT_KEY) |
    (tombstone === undefined ? 0 : FLAG_TOMBSTONE) |
    (append === undefined ? 0 : FLAG_APPEND_KEY) |
    (eraser === undefined ? 0 : FLAG_ERASER)
  );
}

function keyPart({ key, tombstone, append, value }: Keyed): Uint8Array {
  if (key !== undefined && append !== undefined)
    throw new TypeError('a record cannot have both a put key and an append key');
  if (tombstone !== undefined && (key === undefined || value.length > 0))
    throw new TypeError('a tombstone must have a key and no value');
  if (key !== undefined) {
    const bytes = putKey(key);
    const part = new Uint8Array(KEY_LENGTH_BYTES - 1 + bytes.length);
    part.set(bytes, 1);
    // Avoids a DataView: accessing a small array's `buffer` makes V8 allocate one.
    const length = part.length - KEY_LENGTH_BYTES;
    part[0] = length >> 8;
    part[1] = length & 0xff;
    return part;
  }
  if (append === undefined) return NO_KEY;
  if (!Number.isInteger(append.attempt) || append.attempt < 0 || append.attempt > 255)
    throw new TypeError(`the attempt number must be from 0 to 255, not ${append.attempt}`);
  const part = appendKey(append.id);
  part[0] = append.attempt;
  return part;
}

/** Validates the key part of a frame of `length` bytes. Returns the value's offset in the frame. */
function checkKey(view: DataView, start: number, length: number): number {
  const flags = view.getUint8(start + 1);
  if (!FLAGS_KNOWN.includes(flags)) throw new MendlogError('MALFORMED', `unknown frame flags ${flags}`);
  const keyAt = FRAME_HEADER_BYTES;
  if ((flags & FLAG_APPEND_KEY) !== 0) {
    if (length < keyAt + FRAME_APPEND_KEY_BYTES) throw cutKey();
    if (flags !== FLAG_APPEND_KEY && view.getUint8(start + keyAt) !== ERASER_ATTEMPT)
      throw new MendlogError('MALFORMED', `an eraser must have the attempt number ${ERASER_ATTEMPT}`);
    return keyAt + FRAME_APPEND_KEY_BYTES;
  }
  if (length < keyAt + KEY_LENGTH_BYTES) throw cutKey();
  const keyBytes = view.getUint16(start + keyAt);
  const valueAt = keyAt + KEY_LENGTH_BYTES + keyBytes;
  if (length < valueAt) throw cutKey();
  if (keyBytes === 0 || keyBytes > LIMITS.keyBytesMax)
    throw new MendlogError('MALFORMED', `a key must be 1 to ${LIMITS.keyBytesMax} bytes, not ${keyBytes}`);
  if ((flags & FLAG_TOMBSTONE) !== 0 && length > valueAt)
    throw new MendlogError('MALFORMED', 'a tombstone must not have a value');
  checkText(view, start + keyAt + KEY_LENGTH_BYTES, keyBytes);
  return valueAt;
}

/** Throws MALFORMED unless the key is valid UTF-8. It skips the decoder for ASCII keys, the common case. */
function checkText(view: DataView, at: number, bytes: number): void {
  for (let i = at; i < at + bytes; i++) {
    if (view.getUint8(i) < 0x80) continue;
    keyText(new Uint8Array(view.buffer, view.byteOffset + at, bytes));
    return;
  }
}

function cutKey(): MendlogError {
  return new MendlogError('MALFORMED', 'a frame ends inside its key');
}
