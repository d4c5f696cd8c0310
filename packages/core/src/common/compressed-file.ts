/** Magic bytes of unsupported compression formats. gzip is absent because file readers decompress it. */
const BEGINNINGS: readonly (readonly [packing: string, begin: readonly number[]])[] = [
  ['xz', [0xfd, 0x37, 0x7a, 0x58]],
  ['zstd', [0x28, 0xb5, 0x2f, 0xfd]],
  ['bzip2', [0x42, 0x5a, 0x68]],
  ['zip', [0x50, 0x4b, 0x03, 0x04]],
  ['7-Zip', [0x37, 0x7a, 0xbc, 0xaf]],
];

/** Detects the compression format from the first four bytes; undefined if there is none. */
export function compressionOf(bytes: Uint8Array): string | undefined {
  return BEGINNINGS.find(([, begin]) => begin.every((byte, i) => bytes[i] === byte))?.[0];
}
