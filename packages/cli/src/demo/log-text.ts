/** Decodes log files that are gzipped (logrotate) or in UTF-16 (Windows). */
import { gunzipSync } from 'node:zlib';
import { compressionOf, isUtf16Log, messageOf, textOf } from '@mendlog/core';

const GZIP = '1f8b';
const MARK_UTF8 = 'efbbbf';

/**
 * Converts gzipped or UTF-16 input to plain UTF-8, and drops a byte-order mark. Returns other input unchanged. Throws
 * if the input cannot be decoded.
 */
export function logText(bytes: Uint8Array, bytesMax: number): Uint8Array {
  const packing = compressionOf(bytes);
  if (packing !== undefined) throw new Error(`it is compressed with ${packing}: decompress it first`);
  const begin = Buffer.from(bytes.subarray(0, 3)).toString('hex');
  if (begin.startsWith(GZIP)) return logText(unzipped(bytes, bytesMax), bytesMax);
  if (begin.startsWith(MARK_UTF8)) return bytes.subarray(MARK_UTF8.length / 2);
  if (!isUtf16Log(bytes)) return bytes;
  const text = textOf(bytes);
  if (text === undefined) throw new Error('it starts like UTF-16 but is not valid UTF-16');
  return Buffer.from(text);
}

function unzipped(bytes: Uint8Array, maxOutputLength: number): Uint8Array {
  try {
    return gunzipSync(bytes, { maxOutputLength });
  } catch (cause) {
    throw new Error(`it cannot be decompressed: ${messageOf(cause)}`, { cause });
  }
}
