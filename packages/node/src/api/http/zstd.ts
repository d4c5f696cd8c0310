/**
 * Decompresses zstd with the reference decoder in WebAssembly. The output buffer also serves as the window, so no size
 * that a frame declares can make the decoder allocate memory. The decoder of `node:zlib` allocates the declared window,
 * and in early releases of Node.js 26 it silently drops all frames but the first.
 */
import { MendlogError } from '@mendlog/core';
import { ZSTDDecoder } from 'zstddec';
import type { BodyAccount } from '../overload/body-budget.ts';

/** The constants of the zstd frame format. See RFC 8878, section 3.1. */
const FRAME_MAGIC = 0xfd2fb528;
const SKIPPABLE_MAGIC = 0x184d2a50;
const [RLE_BLOCK, COMPRESSED_BLOCK] = [1, 2];
const BLOCK_BYTES_MAX = 128 * 1024;

const decoder = new ZSTDDecoder();

interface ZstdOptions {
  readonly bytesMax: number;
  readonly account: Pick<BodyAccount, 'take'>;
  readonly nextSlice: () => Promise<void>;
}

/**
 * Decompresses a zstd body to at most `bytesMax` bytes. Throws TOO_LARGE, OVERLOADED, and a plain Error for invalid
 * data.
 */
export async function unzstd(sent: Buffer, { bytesMax, account, nextSlice }: ZstdOptions): Promise<Buffer> {
  const bound = contentBytesMax(sent);
  if (bound === 0) return Buffer.alloc(0);
  const capacity = Math.min(bound, bytesMax);
  await account.take(capacity);
  await decoder.init();
  await nextSlice();
  const body = decoder.decode(sent, capacity);
  // The decoder reports every failure as an empty result.
  if (body.length > 0) return Buffer.from(body.buffer, body.byteOffset, body.length);
  if (bound <= bytesMax) throw new Error('it is corrupt, or needs a dictionary');
  throw new MendlogError(
    'TOO_LARGE',
    `the body exceeds the limit of ${bytesMax} bytes after decompression, or is corrupt; send smaller batches`,
  );
}

/**
 * Returns an upper bound on the decompressed size. It adds up the block sizes, because a sender that compresses a
 * stream declares no total size.
 */
function contentBytesMax(sent: Buffer): number {
  let [at, total] = [0, 0];
  const skip = (bytes: number): void => {
    at += bytes;
    if (at > sent.length) throw new Error('unexpected end of file');
  };
  const read = (bytes: number): number => {
    skip(bytes);
    return sent.readUIntLE(at - bytes, bytes);
  };
  while (at < sent.length) {
    const magic = read(4);
    if ((magic & ~0xf) === SKIPPABLE_MAGIC) {
      skip(read(4));
      continue;
    }
    if (magic !== FRAME_MAGIC) throw new Error(`no frame starts at byte ${at - 4}`);
    const descriptor = read(1);
    skip(headerBytesAfter(descriptor));
    for (let isLast = false; !isLast;) {
      const header = read(3);
      const type = (header >> 1) & 3;
      const size = header >> 3;
      isLast = (header & 1) === 1;
      total += type === COMPRESSED_BLOCK ? BLOCK_BYTES_MAX : size;
      skip(type === RLE_BLOCK ? 1 : size);
    }
    const hasChecksum = (descriptor & 4) !== 0;
    if (hasChecksum) skip(4);
  }
  return total;
}

function headerBytesAfter(descriptor: number): number {
  const isSingleSegment = (descriptor & 0x20) !== 0;
  const windowBytes = isSingleSegment ? 0 : 1;
  const dictionaryBytes = [0, 1, 2, 4][descriptor & 3] ?? 0;
  const sizeBytes = [isSingleSegment ? 1 : 0, 2, 4, 8][descriptor >> 6] ?? 0;
  return windowBytes + dictionaryBytes + sizeBytes;
}
