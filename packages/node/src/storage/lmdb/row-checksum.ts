/** The checksum that ends each stored value: its CRC-32, seeded with a hash of the table name and key. */
import { crc32 } from 'node:zlib';

const CHECKSUM_BYTES = 4;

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

  #of(key: string | Uint8Array, value: Uint8Array): number {
    const bytes = typeof key === 'string' ? Buffer.from(key) : key;
    // FNV-1a: for a short key, cheaper than a second call to zlib. It detects any single changed byte.
    let hash = this.#seed | 0;
    for (let i = 0; i < bytes.length; i++) hash = Math.imul(hash ^ (bytes[i] as number), 0x01000193);
    const ofKey = hash >>> 0;
    // zlib resets the sum when it is given an empty buffer that has no memory.
    return value.length === 0 ? ofKey : crc32(value, ofKey);
  }
}
