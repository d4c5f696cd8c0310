/**
 * The on-disk form of a hint, with two checksums that are keyed by the log like those of its entries. One
 * covers the hint's key, times, partitions and versions, and the other the records it carries. If only the
 * records are corrupt, it is still known which ones they were.
 *
 *   checksum | times, partitions and versions | records and their checksum, if it carries any       a msgpack record
 *
 * Hints from earlier releases have no checksums and start with a different field. They are accepted if they
 * are internally consistent.
 */

import type { HintBatch, StoredHintBatch } from '@mendlog/core';
import { checkHint } from '@mendlog/core/repair';
import { Unpackr } from 'msgpackr';
import { z } from 'zod';
import type { Checksum } from './log-entry.ts';

const Bytes = z.custom<Uint8Array>((value) => value instanceof Uint8Array);

const StoredHint = z.object({
  checksum: Bytes.optional(),
  createdAtMs: z.number(),
  attempts: z.number(),
  nextAttemptAtMs: z.number(),
  groups: z.array(z.object({ partition: z.string(), versions: Bytes })),
  payload: Bytes.optional(),
  payloadChecksum: Bytes.optional(),
});

export type HintKey = [target: string, sequence: number];

/** The offset of the name of a hint's first field. */
const FIRST_NAME_AT = 5;
const FIRST_NAME_BEFORE = 'createdAtMs';

const unpackr = new Unpackr();

/** Decodes a hint from a copy of its stored bytes, and sets `isDamaged` if it is corrupt. */
export function hintOf(key: HintKey, bytes: Buffer, checksumOfLog: Checksum): StoredHintBatch {
  const [target, sequence] = key;
  const { success, data } = StoredHint.safeParse(decoded(bytes));
  if (success) {
    const { checksum, payloadChecksum, payload, ...header } = data;
    const hint = { ...header, ...(payload === undefined ? {} : { payload }), target, sequence };
    if (checksum === undefined) {
      if (isOfEarlierRelease(bytes) && isConsistent(hint)) return hint;
    } else if (isOf(checksum, bytesOf(key, header), checksumOfLog)) {
      const isCarrier = payloadChecksum !== undefined;
      const isWhole = isCarrier ? isOf(payloadChecksum, payload, checksumOfLog) : payload === undefined;
      return isWhole ? hint : { ...hint, isDamaged: true };
    }
  }
  const times = { createdAtMs: 0, attempts: 0, nextAttemptAtMs: 0 };
  return { target, sequence, ...times, groups: [], isDamaged: true };
}

/**
 * Decodes a hint's MessagePack bytes, or returns undefined if that fails. LMDB's own decoder reads past the end of a
 * corrupt value, possibly through the whole file, which takes minutes. Decoding a copy stops at its end.
 */
function decoded(bytes: Buffer): unknown {
  try {
    return unpackr.unpack(bytes);
  } catch {
    return undefined;
  }
}

function isOfEarlierRelease(bytes: Buffer): boolean {
  return (
    bytes.toString('latin1', FIRST_NAME_AT, FIRST_NAME_AT + FIRST_NAME_BEFORE.length) === FIRST_NAME_BEFORE
  );
}

function isOf(checksum: Uint8Array, bytes: Uint8Array | undefined, checksumOfLog: Checksum): boolean {
  return bytes !== undefined && Buffer.compare(checksum, checksumOfLog(bytes)) === 0;
}

/** The canonical encoding of a hint without its records. */
function bytesOf(key: HintKey, header: Omit<HintBatch, 'target' | 'payload'>): Uint8Array {
  const { createdAtMs, attempts, nextAttemptAtMs, groups } = header;
  const lengths = groups.map(({ partition, versions }) => [partition, versions.length]);
  const text = JSON.stringify([key, createdAtMs, attempts, nextAttemptAtMs, lengths]);
  return Buffer.concat([Buffer.from(text), ...groups.map(({ versions }) => versions)]);
}

function isConsistent(hint: HintBatch): boolean {
  try {
    checkHint(hint);
    return true;
  } catch {
    return false;
  }
}
