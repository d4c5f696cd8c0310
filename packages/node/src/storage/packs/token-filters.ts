/**
 * The Bloom filters of a pack's blocks. A token's hash selects a shard, which holds a slice of every block's
 * filter. So one read of about 2 KiB tests a token against the whole pack.
 *
 *   shard = for each block: its slice | CRC-32 u32
 *
 * The CRC starts from a seed that depends on the pack's blocks, so a shard of a rewritten pack fails it.
 */
import { crc32 } from 'node:zlib';

/** Without its checksum. Two shards fill an LMDB page. */
const SHARD_BYTES = 2032;
export const SHARD_CHECKSUM_BYTES = 4;
const PROBES = 6;
const TOKEN_BITS_MAX = 16;
/** With fewer bits per token, a filter would skip too little to be worth storing. */
const TOKEN_BITS_MIN = 4;
/** A filter's limit, as a share of its block's frames. */
const FRAME_SHARE_MAX = 0.02;

/** A block's part of each shard. */
interface Slice {
  readonly sliceAt: number;
  readonly sliceBytes: number;
}

export interface TokenFilters {
  readonly shards: readonly Buffer[];
  /** For each block; 0 if it has no filter. */
  readonly sliceBytes: readonly number[];
}

export function seedOf(blocks: readonly { checksum: string }[]): number {
  return crc32(blocks.map(({ checksum }) => checksum).join());
}

export function buildFilters(
  blocks: readonly { tokens: Uint32Array; frameBytes: number; checksum: string }[],
): TokenFilters {
  const total = blocks.reduce((sum, { frameBytes }) => sum + frameBytes, 0);
  const sizes = blocks.map(({ tokens, frameBytes }) => {
    // Small blocks have more tokens for their size, so each may use a share of the pack's.
    const limit = FRAME_SHARE_MAX * Math.max(frameBytes, total / blocks.length);
    const bytes = Math.min(limit, (Math.max(1, tokens.length) * TOKEN_BITS_MAX) / 8);
    return 8 * bytes < tokens.length * TOKEN_BITS_MIN ? 0 : bytes;
  });
  // Each slice is rounded up to a byte.
  const room = Math.max(SHARD_BYTES / 2, SHARD_BYTES - blocks.length);
  const count = Math.ceil(sizes.reduce((sum, bytes) => sum + bytes, 0) / room);
  const sliceBytes = sizes.map((bytes) => (bytes === 0 ? 0 : Math.ceil(bytes / count)));
  const shardBytes = sliceBytes.reduce((sum, bytes) => sum + bytes, 0);
  const shards = Array.from({ length: count }, () => Buffer.alloc(shardBytes + SHARD_CHECKSUM_BYTES));
  let sliceAt = 0;
  for (const [i, { tokens }] of blocks.entries()) {
    const slice = { sliceAt, sliceBytes: sliceBytes[i] as number };
    if (slice.sliceBytes > 0) addTokens(shards, slice, tokens);
    sliceAt += slice.sliceBytes;
  }
  const seed = seedOf(blocks);
  for (const shard of shards) shard.writeUInt32BE(crc32(shard.subarray(0, shardBytes), seed), shardBytes);
  return { shards, sliceBytes };
}

function addTokens(shards: readonly Buffer[], { sliceAt, sliceBytes }: Slice, tokens: Uint32Array): void {
  for (let i = 0; i < tokens.length; i++) {
    let state = (tokens[i] as number) | 0;
    const shard = shards[shardOf(state, shards.length)] as Buffer;
    for (let probe = 0; probe < PROBES; probe++) {
      state = nextState(state);
      const at = sliceAt + byteOf(state, sliceBytes);
      shard[at] = (shard[at] as number) | bitOf(state);
    }
  }
}

export function shardOf(hash: number, shards: number): number {
  return (hash & 0x3fff_ffff) % shards;
}

export function isIntactShard(shard: Uint8Array, seed: number): boolean {
  const length = shard.length - SHARD_CHECKSUM_BYTES;
  let stored = 0;
  for (let at = length; at < shard.length; at++) stored = stored * 256 + (shard[at] as number);
  return crc32(shard.subarray(0, length), seed) === stored;
}

/** The start and the size of each block's slice. A search reads them for every block, so they lie together. */
export function slicesOf(blocks: readonly Slice[]): Uint32Array {
  const slices = new Uint32Array(2 * blocks.length);
  for (const [i, { sliceAt, sliceBytes }] of blocks.entries()) {
    slices[2 * i] = sliceAt;
    slices[2 * i + 1] = sliceBytes;
  }
  return slices;
}

/** Those of some blocks, by their positions in `slices`, that may have a token. One without a filter may have any. */
export function withToken(
  shard: Uint8Array,
  slices: Uint32Array,
  positions: readonly number[],
  hash: number,
): number[] {
  const kept: number[] = [];
  for (let i = 0; i < positions.length; i++) {
    const position = positions[i] as number;
    const sliceAt = slices[2 * position] as number;
    const sliceBytes = slices[2 * position + 1] as number;
    let probe = sliceBytes === 0 ? PROBES : 0;
    for (let state = hash | 0; probe < PROBES; probe++) {
      state = nextState(state);
      if (((shard[sliceAt + byteOf(state, sliceBytes)] as number) & bitOf(state)) === 0) break;
    }
    if (probe === PROBES) kept.push(position);
  }
  return kept;
}

function nextState(state: number): number {
  return (Math.imul(state ^ (state >>> 15), 0x2c1b3c6d) + 0x297a2d39) | 0;
}

/** Scales the high 16 bits to the slice, which avoids a division. */
function byteOf(state: number, sliceBytes: number): number {
  return Math.imul(state >>> 16, sliceBytes) >>> 16;
}

function bitOf(state: number): number {
  return 1 << ((state >>> 13) & 7);
}
