/**
 * Reads the packs of store format 10: the compressed entries of 256 arrival numbers.
 *
 *   pack u64 | 0 u16          ->  format u8 | filter shards u16 | a bit per arrival 32 | a row per block | CRC-32
 *   pack u64 | 1, 2, ... u16  ->  a piece of the Brotli blocks
 *
 *   row = addresses and times 32 | stored bytes u32 | sizes 10 | its loss was reported u8 | checksum 16
 */

import { brotliDecompressSync } from 'node:zlib';
import { itemAt } from '@mendlog/core';
import { arrivalAt } from '../engine/blocks/block.ts';
import { plainView } from '../engine/blocks/frames.ts';
import { RowChecksum } from '../formats/row-checksum.ts';
import type { BinaryTable } from './legacy-tables.ts';
import { type Checksum, type LoggedRecord, numberKey } from './log-entry.ts';
import { BLOCK_BYTES_MAX, decodeBlock, PACK_SLOTS, POSITIONS } from './pack-block.ts';

export interface Pack {
  /** The arrival numbers of the pack's entries. Empty if the pack's directory row is corrupt. */
  readonly arrivals: readonly number[];
  /** The intact blocks, still compressed. */
  readonly blocks: readonly Buffer[];
  /** Whether the pack has corruption that the old store has not already reported as a loss. */
  readonly isCorrupt: boolean;
  readonly isWhole: boolean;
}

const PIECE_BYTES = 4 * 4096 - 24;
const SLOTS_AT = 3;
const ROWS_AT = SLOTS_AT + PACK_SLOTS / 8;
const STORED_BYTES_AT = 32;
const IS_LOST_AT = 46;
const CHECKSUM_AT = 47;
const ROW_BYTES = 63;
const DIRECTORY_CHECKSUM = new RowChecksum('packs');

function arrivalsOfPack(number: number): number[] {
  return Array.from({ length: PACK_SLOTS }, (_, slot) => number * PACK_SLOTS + slot);
}

/** Reads a pack and verifies its blocks. Returns undefined if the table has no row of that pack. */
export function readPack(table: BinaryTable, number: number, checksum: Checksum): Pack | undefined {
  const [first] = table.getKeys({ start: numberKey(number), end: numberKey(number + 1), limit: 1 });
  if (first === undefined) return undefined;
  const pieceKey = (piece: number): Buffer =>
    Buffer.concat([numberKey(number), Buffer.of(piece >> 8, piece)]);
  const read = (piece: number): Buffer => table.getBinary(pieceKey(piece)) ?? Buffer.alloc(0);
  const directory = DIRECTORY_CHECKSUM.verify(pieceKey(0), read(0));
  if (directory === undefined) return { arrivals: [], blocks: [], isCorrupt: true, isWhole: false };
  const rows = Array.from({ length: (directory.length - ROWS_AT) / ROW_BYTES }, (_, i) =>
    directory.subarray(ROWS_AT + i * ROW_BYTES),
  );
  const contents = Buffer.alloc(rows.reduce((sum, row) => sum + row.readUInt32BE(STORED_BYTES_AT), 0));
  for (let at = 0; at < contents.length; at += PIECE_BYTES) read(1 + at / PIECE_BYTES).copy(contents, at);
  let end = 0;
  const blocks = rows.flatMap((row) => {
    const block = contents.subarray(end, end + row.readUInt32BE(STORED_BYTES_AT));
    end += block.length;
    return row[IS_LOST_AT] === 0 && row.subarray(CHECKSUM_AT, ROW_BYTES).equals(checksum(block))
      ? [block]
      : [];
  });
  return {
    arrivals: arrivalsOfPack(number).filter(
      (_, slot) => directory.readUInt8(SLOTS_AT + (slot >> 3)) & (1 << (slot & 7)),
    ),
    blocks,
    isCorrupt: blocks.length < rows.filter((row) => row[IS_LOST_AT] === 0).length,
    isWhole: blocks.length === rows.length,
  };
}

/**
 * Decompresses the blocks of a pack, and groups their records by arrival number. The records of an arrival are in no
 * particular order.
 */
export function recordsOfPack(number: number, blocks: readonly Buffer[]): Map<number, LoggedRecord[]> {
  const records = new Map(arrivalsOfPack(number).map((arrival): [number, LoggedRecord[]] => [arrival, []]));
  for (const block of blocks) {
    const { bytes, ends, addresses } = decodeBlock(
      brotliDecompressSync(block, { maxOutputLength: BLOCK_BYTES_MAX }),
    );
    const frames = { bytes: plainView(bytes), ends };
    addresses.forEach((address, i) => {
      const position = number * POSITIONS + (address % POSITIONS);
      records
        .get(arrivalAt(position))
        ?.push({ partitionId: Math.floor(address / POSITIONS), position, frame: itemAt(frames, i) });
    });
  }
  return records;
}
