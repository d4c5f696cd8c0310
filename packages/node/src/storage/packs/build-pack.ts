/**
 * Compresses entries into a pack, a block at a time. It yields to the event loop after each.
 *
 *   entries --> records by partition --> slices --summarize--> common records --> a block each
 *                                                         \--> rare records of all slices --> blocks
 */
import type { BlockSummary } from '@mendlog/core';
import { loadKernel, loadMatcher } from '@mendlog/merkle';
import type { ArrivedEntry } from '../index/entry-usages.js';
import { addressOf, PACK_SLOTS, partitionAt, positionOf } from './addresses.js';
import { encodeBlock } from './block-format.js';
import { type BlockPart, type BlockRecords, bytesOf, joinParts, partsWhere } from './block-records.js';
import { compress } from './codec.js';
import { blockChecksum, type EncodedPack, encodeDirectory } from './pack-directory.js';
import { buildFilters } from './token-filters.js';

/** Frames per block. Larger blocks compress little better, and make reading one record slower. */
const BLOCK_BYTES = 128 * 1024;
/** Partitions share a block only while it and they are smaller than this: reading one decompresses them all. */
const SHARED_BYTES = 16 * 1024;
/** Blocks in the thread pool at once. Flushes need its threads too. */
const COMPRESSING_MAX = 2;

const matcher = loadMatcher();

/** `entries` are ascending, intact and of one pack. */
export async function buildPack(
  entries: readonly ArrivedEntry[],
  checksumKey: Uint8Array,
): Promise<EncodedPack> {
  const compressing: ReturnType<typeof compressBlock>[] = [];
  const add = async (records: BlockRecords, summary: BlockSummary) => {
    const block = compressBlock(records, summary, checksumKey);
    // A failure is thrown where the block is awaited.
    block.catch(() => undefined);
    compressing.push(block);
    await compressing.at(-COMPRESSING_MAX);
  };
  const rare: BlockPart[] = [];
  for (const slice of slicesOf(groupsOf(entries))) {
    const records = joinParts(slice);
    const summary = matcher.summarize(records, { findsRare: true });
    const rareParts = partsWhere(records, summary.isRare, 1);
    if (rareParts.length > 0) rare.push(whole(joinParts(rareParts)));
    await add(rareParts.length === 0 ? records : joinParts(partsWhere(records, summary.isRare, 0)), summary);
  }
  for (const slice of slicesOf(rare)) {
    const records = joinParts(slice);
    await add(records, matcher.summarize(records, { findsRare: false }));
  }
  const compressed = await Promise.all(compressing);
  const { shards, sliceBytes } = buildFilters(compressed);
  const blocks = compressed.map((block, i) => ({ ...block, sliceBytes: sliceBytes[i] as number }));
  const slots = entries.map(({ arrival }) => arrival % PACK_SLOTS);
  return {
    directory: encodeDirectory({ slots, shards: shards.length, blocks }),
    shards,
    contents: Buffer.concat(compressed.map(({ stored }) => stored)),
  };
}

async function compressBlock(
  records: BlockRecords,
  { tokens, times }: BlockSummary,
  checksumKey: Uint8Array,
) {
  const { addresses, bytes } = records;
  const encoded = encodeBlock(records);
  const [first, last] = [addresses[0] as number, addresses.at(-1) as number];
  const block = { first, last, tokens, times, frameBytes: bytes.length, encodedBytes: encoded.length };
  // A copy, because the output is a view of a buffer as large as the input.
  const stored = Buffer.from(await compress(encoded));
  const checksum = blockChecksum(loadKernel(), checksumKey, stored);
  return { ...block, stored, storedBytes: stored.length, checksum, isLost: false };
}

function whole(of: BlockRecords): BlockPart {
  return { of, from: 0, to: of.ends.length };
}

/** The groups of the entries, ascending by address. */
function groupsOf(entries: readonly ArrivedEntry[]): BlockPart[] {
  const groups: BlockPart[] = [];
  for (const { arrival, entry } of entries) {
    const of = { ...entry.allFrames(), addresses: new Float64Array(entry.records) };
    for (const { partitionId, from, to } of entry.groups()) {
      const first = addressOf(partitionId, positionOf(arrival, 0));
      for (let place = from; place < to; place++) of.addresses[place] = first + entry.ordinal(place);
      if (to > from) groups.push({ of, from, to });
    }
  }
  return groups.sort((a, b) => partitionOf(a) - partitionOf(b));
}

function partitionOf({ of, from }: BlockPart): number {
  return partitionAt(of.addresses[from] as number);
}

/** Cuts ascending parts into the slices that become blocks. */
function* slicesOf(parts: readonly BlockPart[]): Generator<BlockPart[]> {
  const totals = new Map<number, number>();
  for (const part of parts)
    totals.set(partitionOf(part), (totals.get(partitionOf(part)) ?? 0) + bytesOf(part));
  let slice: BlockPart[] = [];
  let bytes = 0;
  for (const part of parts) {
    const last = slice.at(-1);
    const partitionId = partitionOf(part);
    const isOther = last !== undefined && partitionOf(last) !== partitionId;
    if (bytes >= BLOCK_BYTES || (isOther && Math.max(bytes, totals.get(partitionId) ?? 0) >= SHARED_BYTES)) {
      yield slice;
      [slice, bytes] = [[], 0];
    }
    slice.push(part);
    bytes += bytesOf(part);
  }
  if (slice.length > 0) yield slice;
}
