/**
 * The CRC-32 of journal commits and blocks. A record is written to both, so the checksum of each page of a large command
 * is computed once, and then combined into theirs.
 */

import { loadCrc32 } from '@mendlog/merkle';

const PAGE_BYTES = 8192;
/** The CRC-32 polynomial, in reflected bit order: the highest bit is the constant term. */
const POLYNOMIAL = 0xedb8_8320;
const ONE = 0x8000_0000;

const pageChecksums = new WeakMap<ArrayBufferLike, Uint32Array>();
let loadedCrc32: ReturnType<typeof loadCrc32> | undefined;
/**
 * The factor for combining checksums: appending a page multiplies a checksum by this, and adds the page's own checksum.
 */
let pageFactor: number | undefined;

export function checksumOf(chunks: readonly Uint8Array[], seed = 0): number {
  let sum = seed;
  for (const chunk of chunks) {
    const pages = chunk.length >= 2 * PAGE_BYTES ? pageChecksums.get(chunk.buffer) : undefined;
    sum = pages === undefined ? crc32(chunk, sum) : crc32ByPages(chunk, sum, pages);
  }
  return sum;
}

/** Speeds up `checksumOf` for views of these bytes, which must never change again. */
export function cacheChecksums(bytes: Uint8Array): void {
  if (bytes.length < 2 * PAGE_BYTES || bytes.length !== bytes.buffer.byteLength) return;
  const pages = new Uint32Array(Math.floor(bytes.length / PAGE_BYTES));
  for (let i = 0; i < pages.length; i++)
    pages[i] = crc32(bytes.subarray(i * PAGE_BYTES, (i + 1) * PAGE_BYTES), 0);
  pageChecksums.set(bytes.buffer, pages);
}

function crc32ByPages(chunk: Uint8Array, seed: number, pages: Uint32Array): number {
  const { byteOffset, length } = chunk;
  const [from, to] = [Math.ceil(byteOffset / PAGE_BYTES), Math.floor((byteOffset + length) / PAGE_BYTES)];
  pageFactor ??= ~crc32(new Uint8Array(PAGE_BYTES), ~ONE);
  let sum = crc32(chunk.subarray(0, from * PAGE_BYTES - byteOffset), seed);
  for (const page of pages.subarray(from, to)) sum = multiply(sum, pageFactor) ^ page;
  return crc32(chunk.subarray(to * PAGE_BYTES - byteOffset), sum >>> 0);
}

/** The product of two polynomials, modulo that of CRC-32. */
function multiply(left: number, right: number): number {
  let product = 0;
  for (let bit = 0; bit < 32; bit++) {
    product = (product >>> 1) ^ (product & 1 ? POLYNOMIAL : 0);
    if ((left >>> bit) & 1) product ^= right;
  }
  return product;
}

function crc32(bytes: Uint8Array, seed: number): number {
  loadedCrc32 ??= loadCrc32();
  // zlib resets the sum when it is given an empty buffer that has no memory.
  return bytes.length === 0 ? seed : loadedCrc32(bytes, seed);
}
