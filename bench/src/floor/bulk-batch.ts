/**
 * The messages of the bare program for bulk appends. A batch is its length, its number of records and its CRC-32, the
 * end of each frame, the frames, and padding to a page. A message of one page is a counter round. A response is one byte.
 */

export const HOST = '127.0.0.1';
export const PAGE_BYTES = 4096;
export const BATCH_BYTES_MAX = 384 * 1024;
export const BATCH_RECORDS_MAX = 1024;
/** The offsets in a batch. */
export const AT = { length: 0, records: 4, crc: 8, ends: 16, frames: 16 + 4 * BATCH_RECORDS_MAX } as const;
export const FRAME_FORMAT = 1;

export function frameEndsOf(batch: Buffer, records = batch.readUInt32LE(AT.records)): Uint32Array {
  return new Uint32Array(batch.buffer, batch.byteOffset + AT.ends, records);
}
