/** The checksum that ends each stored value: its CRC-32, seeded with a hash of the table name and key. */
import { crc32 } from 'node:zlib';

const CHECKSUM_BYTES = 4;
/**
 * The value size up to which the CRC is computed in JavaScript, which takes less time than a call to zlib. Most rows
 * are that short.
 */
const SHORT_BYTES_MAX = 128;
const CRC_TABLE = Int32Array.from({ length: 256 }, (_, byte) => ~crc32(Uint8Array.of(byte), 0xffff_ffff));

export class RowChecksum {
  readonly #seed: number;

  constructor(table: string) {
    this.#seed = crc32(table);
  }

  /** Returns a copy of the value with its checksum appended. */
  append(key: string | Uint8Array, value: Uint8Array): Buffer {
    const stored = Buffer.allocUnsafe(value.length + CHECKSUM_BYTES);
    stored.set(value);
    stored.writeUInt32BE(this.#of(key, value), value.length);
    return stored;
  }

  /** Returns a view of the value without its checksum, or undefined if the row is corrupt. */
  verify(key: string | Uint8Array, stored: Buffer): Buffer | undefined {
    const length = stored.length - CHECKSUM_BYTES;
    if (length < 0) return undefined;
    const value = stored.subarray(0, length);
    return stored.readUInt32BE(length) === this.#of(key, value) ? value : undefined;
  }

  /** Verifies a row in its page, where the value follows the key. */
  isIntactAt(page: Buffer, keyAt: number, valueAt: number, end: number): boolean {
    const checksumAt = end - CHECKSUM_BYTES;
    if (checksumAt < valueAt) return false;
    return (
      page.readUInt32BE(checksumAt) ===
      crc32Within(page, valueAt, checksumAt, this.#ofKey(page, keyAt, valueAt))
    );
  }

  #of(key: string | Uint8Array, value: Uint8Array): number {
    const bytes = typeof key === 'string' ? Buffer.from(key) : key;
    return crc32Within(value, 0, value.length, this.#ofKey(bytes, 0, bytes.length));
  }

  /** Hashes a key with FNV-1a, which detects any single changed byte. */
  #ofKey(bytes: Uint8Array, start: number, end: number): number {
    let hash = this.#seed | 0;
    for (let i = start; i < end; i++) hash = Math.imul(hash ^ (bytes[i] as number), 0x01000193);
    return hash >>> 0;
  }
}

function crc32Within(bytes: Uint8Array, start: number, end: number, seed: number): number {
  if (end - start > SHORT_BYTES_MAX) return crc32(bytes.subarray(start, end), seed);
  let sum = ~seed;
  for (let i = start; i < end; i++)
    sum = (CRC_TABLE[(sum ^ (bytes[i] as number)) & 0xff] as number) ^ (sum >>> 8);
  return ~sum >>> 0;
}
