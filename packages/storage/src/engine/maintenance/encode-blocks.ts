/** Encodes the blocks of the memtable. A full one is compressed at once, because a search reads that form much faster. */
import { holdsUsedKeys, isInternalPartition } from '@mendlog/core/extensions';
import type { Runtime } from '@mendlog/transport/runtime';
import type { EncodedBlock } from '../blocks/block-encoding.ts';
import { compressAsRows, findEventTimes, isBinary, isWorthCompressing } from '../blocks/compress-blocks.ts';
import { type Frames, joinFrames } from '../blocks/frames.ts';
import type { MemoryBlock, Memtable } from '../blocks/memtable.ts';
import { encodeRaw } from '../blocks/raw-encoding.ts';
import type { Partition } from '../indexes/partition.ts';
import { type EncodedPending, inParts, type PendingBlock } from './place-blocks.ts';

export type Compress = (blocks: readonly Frames[]) => Promise<EncodedBlock[]>;

export interface EncodeOptions {
  readonly runtime: Runtime;
  /** Compresses blocks. If undefined, blocks stay uncompressed. */
  readonly compress: Compress | undefined;
}

type Unwritten = PendingBlock & { readonly contents: MemoryBlock<Partition> };

/** The bytes of blocks to encode before yielding to the event loop. */
const TURN_BYTES = 512 * 1024;
/** The fixed cost of encoding a block, expressed as bytes of TURN_BYTES. */
const BLOCK_COST = 4096;
/**
 * The size up to which a partition's only block gets no search summary, which would be larger than the block. It gets
 * one when it is merged with others.
 */
const TINY_BYTES = 96;

/** The blocks with these IDs that are still in the memtable. */
export function unwrittenBlocks(
  { blocks }: Memtable<Partition>,
  ids: Iterable<number> = blocks.keys(),
): Unwritten[] {
  return [...ids].flatMap((id) => {
    const contents = blocks.get(id);
    return contents === undefined
      ? []
      : { partition: contents.owner, block: contents.owner.blocks.expect(id), contents };
  });
}

/** Starts compressing the memtable's full blocks in the background. If that fails, their checkpoint tries again. */
export function compressFullBlocks(options: EncodeOptions, memtable: Memtable<Partition>): void {
  for (const one of unwrittenBlocks(memtable, memtable.full.splice(0)))
    one.contents.compressing = options.runtime
      .nextIteration()
      .then(() => encodePart(options, [one]))
      .catch(() => {});
}

export async function encodeBlocks(
  options: EncodeOptions,
  blocks: readonly Unwritten[],
): Promise<EncodedPending[]> {
  await Promise.all(blocks.map(({ contents }) => contents.compressing));
  const parts: Promise<EncodedPending[]>[] = [];
  for (const part of inParts(blocks, TURN_BYTES, ({ block, contents }) =>
    contents.encoded ? 0 : block.frameBytes + BLOCK_COST,
  )) {
    await options.runtime.nextIteration();
    // The next part is prepared while this one is compressed. A failure is thrown below.
    parts.push(encodePart(options, part));
    parts.at(-1)?.catch(() => {});
  }
  return (await Promise.all(parts)).flat();
}

async function encodePart(
  { compress }: EncodeOptions,
  part: readonly Unwritten[],
): Promise<EncodedPending[]> {
  const joined = part.map(({ partition, block, contents }) => ({
    partition,
    block,
    contents,
    frames: framesToExamine(contents),
  }));
  // Blocks with placeholders stay uncompressed: a token filter would let a search skip a placeholder, and so hide that
  // its record is lost.
  const wanted = joined.filter(
    (one): one is typeof one & { frames: Frames } =>
      compress !== undefined &&
      one.frames !== undefined &&
      needsSummary(one.partition, one.frames) &&
      isWorthCompressing(one.frames) &&
      !hasPlaceholders(one.block),
  );
  const results = wanted.length === 0 ? [] : await compress?.(wanted.map(({ frames }) => frames));
  for (const [i, { contents }] of wanted.entries()) contents.encoded = results?.[i];
  return joined.map(({ partition, block, contents, frames }) => {
    if (contents.encoded) return { partition, block, ...contents.encoded };
    // Other puts stay raw because they are read one at a time, but few idempotency keys are ever read again.
    if (compress && frames && holdsUsedKeys(partition.row.name) && !hasPlaceholders(block))
      return { partition, block, ...compressAsRows(frames) };
    const { format, chunks } = encodeRaw(contents.slices, block.id);
    const eventTimes =
      contents.eventTimes ?? (frames && needsSummary(partition, frames) ? findEventTimes(frames) : undefined);
    return { partition, block, format: { ...format, eventTimes }, chunks };
  });
}

/** Joins a block's frames, unless it is encoded or binary. A binary block is written as it is, which needs no copy. */
function framesToExamine({ encoded, slices }: Unwritten['contents']): Frames | undefined {
  return encoded || isBinary(slices) ? undefined : joinFrames(slices);
}

function hasPlaceholders({ runs }: Unwritten['block']): boolean {
  return runs.some(({ placeholder }) => placeholder !== undefined);
}

/**
 * Whether a block should get a search summary. Tiny partitions need none, and the cluster's internal ones are never
 * searched.
 */
function needsSummary({ row }: Partition, { bytes, ends }: Frames): boolean {
  // Only a partition's sole block goes without: next to other blocks, it would keep searches from skipping its whole
  // digest segment.
  const isTinyPartition = bytes.length <= TINY_BYTES && row.head === ends.length;
  return !isTinyPartition && !isInternalPartition(row.name);
}
