/**
 * Backs up small partitions in groups that share a chunk, so that none costs a file or a round trip of its own.
 *
 * A shared chunk is reused only if all its partitions are unchanged. Otherwise it would keep dropped, trimmed and erased
 * records through every prune.
 */

import type { PartitionTotals } from '@mendlog/client';
import { forEachConcurrently, isSerialPartition } from '@mendlog/core';
import type { PartitionSource } from '../cluster/partition-source.ts';
import type { Chunk, ChunkWriter } from './chunks.ts';
import { type BackedUpPartition, chunksOf } from './manifest.ts';

interface SmallBackupParts {
  readonly sourceOf: (partition: string) => PartitionSource;
  readonly writer: ChunkWriter;
  /** The partitions of the previous backup. */
  readonly previous: readonly BackedUpPartition[];
  readonly onFrames: (partition: string, frames: readonly Uint8Array[]) => Promise<void>;
  readonly onChunk: (chunk: Chunk) => void;
}

const SMALL_BYTES_MAX = 32 * 1024;
/** Fewer partitions get chunks of their own, which a change in another does not replace. */
const GROUP_PARTITIONS_MIN = 16;
const GROUP_PARTITIONS_MAX = 256;
const PARALLEL_PARTITIONS = 128;

/** Returns those that it has saved, by chunk. It leaves out the partitions that are large, serial or not the same on all replicas. */
export async function backupSmallPartitions(
  listed: readonly PartitionTotals[],
  parts: SmallBackupParts,
): Promise<BackedUpPartition[]> {
  const left = new Set(
    listed.flatMap(({ name, bytes }) => (bytes > SMALL_BYTES_MAX || isSerialPartition(name) ? [] : name)),
  );
  const saved: BackedUpPartition[] = [];
  const quiet: string[] = [];
  const earlier = parts.previous.filter(({ digest }) => digest !== undefined);
  for (const group of Map.groupBy(earlier, (partition) => chunksOf(partition)[0]?.sha256).values()) {
    if (!group.every(({ name }) => left.has(name))) continue;
    const unchanged = await unchangedOf(group, parts);
    for (const { name } of unchanged) left.delete(name);
    if (unchanged.length < group.length) quiet.push(...unchanged.map(({ name }) => name));
    else saved.push(...unchanged);
  }
  saved.flatMap(chunksOf).forEach(parts.onChunk);
  // The quiet partitions part from the changed ones, so that their next chunks last.
  const names = [...quiet, ...left];
  while (names.length >= GROUP_PARTITIONS_MIN)
    saved.push(...(await saveGroup(names.splice(0, GROUP_PARTITIONS_MAX), parts)));
  return saved;
}

/** Returns the partitions whose records are as they were saved, with their current options. */
async function unchangedOf(
  group: readonly BackedUpPartition[],
  { sourceOf, writer }: SmallBackupParts,
): Promise<BackedUpPartition[]> {
  if (!group.flatMap(chunksOf).every((chunk) => writer.has(chunk))) return [];
  const unchanged: BackedUpPartition[] = [];
  await forEachConcurrently(group, PARALLEL_PARTITIONS, async (partition) => {
    const state = await sourceOf(partition.name).describe();
    if (state.digest === partition.digest && state.trimmedTo === partition.trimmedTo)
      unchanged.push({ ...partition, options: state.options, purgedTo: state.purgedTo });
  });
  return unchanged.sort((a, b) => (a.name < b.name ? -1 : 1));
}

async function saveGroup(names: readonly string[], parts: SmallBackupParts): Promise<BackedUpPartition[]> {
  const { sourceOf, writer, onFrames, onChunk } = parts;
  const read = new Map<string, Awaited<ReturnType<PartitionSource['whole']>>>();
  await forEachConcurrently(names, PARALLEL_PARTITIONS, async (name) => {
    read.set(name, await sourceOf(name).whole());
    await onFrames(name, read.get(name)?.frames ?? []);
  });
  const wholes = names.flatMap((name) => {
    const whole = read.get(name);
    return whole === undefined ? [] : { name, ...whole };
  });
  const slices = await writer.writeShared(wholes.map(({ frames }) => frames));
  return wholes.map(({ name, options, head, trimmedTo, purgedTo, digest }, i) => {
    const partition = { name, options, trimmedTo, purgedTo, ranges: [], rewritten: [] };
    const slice = slices[i];
    if (slice === undefined) return partition;
    onChunk(slice);
    return { ...partition, digest, ranges: [{ from: trimmedTo + 1, to: head, chunks: [slice] }] };
  });
}
