/** Brotli at quality 3. On logs it is as small as zstd -3, and every supported Node.js has it. */
import { promisify } from 'node:util';
import { brotliCompress, brotliDecompressSync, constants } from 'node:zlib';
import { BLOCK_BYTES_MAX } from './block-format.js';

const compressAsync = promisify(brotliCompress);
const PARAMS = { [constants.BROTLI_PARAM_QUALITY]: 3, [constants.BROTLI_PARAM_LGWIN]: 17 };

/** Runs in the thread pool. */
export function compress(bytes: Buffer): Promise<Buffer> {
  const params = { ...PARAMS, [constants.BROTLI_PARAM_SIZE_HINT]: bytes.length };
  // One output buffer that is large enough needs only one trip to the pool.
  return compressAsync(bytes, { params, chunkSize: bytes.length + constants.Z_MIN_CHUNK });
}

/** Throws rather than produce more than `length` bytes, or more than any block has. */
export function decompress(bytes: Uint8Array, length: number): Buffer {
  const maxOutputLength = Math.min(length, BLOCK_BYTES_MAX);
  return brotliDecompressSync(bytes, { maxOutputLength, chunkSize: maxOutputLength + constants.Z_MIN_CHUNK });
}
