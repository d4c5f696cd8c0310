/**
 * Uncompressed blocks. A record is read alone and verified by its hash, so a flipped bit costs at most one record.
 *
 *   ends u32 | record hashes | CRC-32     frames     ends u32 | CRC-32
 *
 * `ends` are the end offsets of the frames, little-endian. The checksums start from the block's ID, so another block's
 * bytes fail them.
 */

import { crc32 } from 'node:zlib';
import { compareTags, itemAt, itemStart, TAG_BYTES } from '@mendlog/core';
import { viewOf } from '../../formats/bytes.ts';
import { type BlockContents, type BlockEncoding, type EncodedBlock, UNREADABLE } from './block-encoding.ts';
import { checksumOf } from './checksums.ts';
import { type FrameSlice, joinEnds, joinFrames, joinTags, sliceView, tagAt, totalBytes } from './frames.ts';

const CRC_BYTES = 4;
const SLICES_MAX = 4;
/** The bytes that a raw block stores per record in addition to its frame. */
export const RAW_RECORD_BYTES = 8 + TAG_BYTES;

export const RAW_ENCODING: BlockEncoding = {
  version: 1,

  decode(encoded, { records, frameBytes }) {
    const start = directoryBytes(records);
    const all = { bytes: encoded.subarray(start, start + frameBytes), ends: endsOf(encoded, records) };
    return { all, frame: (place) => itemAt(all, place), directory: directoryOf(encoded, all.ends) };
  },

  open({ id, records, frameBytes, read, hash }) {
    const start = directoryBytes(records);
    const head = read(0, start);
    const isIntact = isSealed(head, start, id);
    const copyBytes = 4 * records + CRC_BYTES;
    const table = isIntact ? head : read(start + frameBytes, copyBytes);
    if (!isIntact && !isSealed(table, copyBytes, id)) return UNREADABLE;
    const ends = endsOf(table, records);
    const directory = directoryOf(head, ends);
    return {
      directory: isIntact ? directory : undefined,
      frame(place) {
        const bytes = read(start + itemStart({ ends }, place), directory.bytes(place));
        const tag = hash({ bytes, ends: Uint32Array.of(bytes.length) });
        // @mutation raw-record-not-verified
        return compareTags(tag, directory.tag(place)) === 0 ? bytes : undefined;
      },
    };
  },

  readKnown({ records, frameBytes, read, hash }, place, known) {
    const previousEnd = place === 0 ? new Uint8Array(4) : read(4 * (place - 1), 4);
    const offset = previousEnd.length === 4 ? viewOf(previousEnd).getUint32(0, true) : frameBytes;
    if (offset + known.bytes > frameBytes) return undefined;
    const bytes = read(directoryBytes(records) + offset, known.bytes);
    return compareTags(hash({ bytes, ends: Uint32Array.of(bytes.length) }), known.tag) === 0
      ? bytes
      : undefined;
  },
};

/** Encodes consecutive slices of frames as an uncompressed block. */
export function encodeRaw(slices: readonly FrameSlice[], id: number): EncodedBlock {
  const [ends, tags] = [joinEnds(slices), joinTags(slices)];
  const table = new Uint8Array(ends.buffer, ends.byteOffset, ends.byteLength);
  // Large slices have cached checksums, and small ones are faster to write in one piece.
  const body = slices.length <= SLICES_MAX ? slices.map(sliceView) : [joinFrames(slices).bytes];
  const chunks = [sealed([table, tags], id), ...body, sealed([table], id)];
  const format = {
    encoding: RAW_ENCODING.version,
    bytes: totalBytes(chunks),
    checksum: checksumOf(chunks),
    summary: undefined,
  };
  return { format, chunks };
}

export function directoryBytes(records: number): number {
  return (4 + TAG_BYTES) * records + CRC_BYTES;
}

function endsOf(table: Uint8Array, records: number): Uint32Array {
  return new Uint32Array(new Uint8Array(table.subarray(0, 4 * records)).buffer);
}

function directoryOf(head: Uint8Array, ends: Uint32Array): NonNullable<BlockContents['directory']> {
  const tags = head.subarray(ends.byteLength);
  return {
    tag: (place) => tagAt(tags, place),
    bytes: (place) => (ends[place] as number) - itemStart({ ends }, place),
  };
}

/**
 * Concatenates the chunks and appends their CRC-32. The CRC is big-endian, because data that is followed by its own
 * little-endian CRC would have no effect on the CRC of the whole block.
 */
function sealed(chunks: readonly Uint8Array[], id: number): Buffer {
  const length = totalBytes(chunks);
  const bytes = Buffer.concat(chunks, length + CRC_BYTES);
  bytes.writeUInt32BE(checksumOf(chunks, id >>> 0), length);
  return bytes;
}

function isSealed(bytes: Uint8Array, length: number, id: number): boolean {
  if (bytes.length !== length) return false;
  return viewOf(bytes).getUint32(length - CRC_BYTES) === crc32(bytes.subarray(0, -CRC_BYTES), id >>> 0);
}
