/**
 * Backs up and restores idempotency keys. See the nodes' compare-and-set-register.ts for their layout.
 *
 * A key is registered before its record is sent, and the keys are read after the records, so each record in a backup
 * has its key. A key may lack its record. Its outcome then counts as unknown, and a retry stores what is missing, except
 * the records that a receipt names as erased. The backup of a serial partition is a snapshot, so there a key is kept if
 * its write is in that snapshot. All keys are restored into the shared partition, where owners look after an import.
 */
import { bytesCodec, jsonCodec } from '@mendlog/client';
import { forEachConcurrently, formatVersion, isSerialPartition, readFrame } from '@mendlog/core';
import {
  BATCH_PREFIX,
  IDEMPOTENCY_PARTITION,
  type IdempotencyState,
  type KeyBatch,
  sendingKeyOf,
  usedKeysOf,
} from '@mendlog/core/extensions';
import type { ClusterCalls } from '../cluster/cluster-calls.ts';
import { loadFrames } from '../cluster/load-frames.ts';
import { PartitionSource } from '../cluster/partition-source.ts';
import { type ChunkWriter, readChunk } from './chunks.ts';
import type { BackedUpPartition, InternalChunk, Manifest } from './manifest.ts';
import type { RestoreParts } from './partition-loader.ts';
import { ErasedRecords } from './receipts.ts';

interface KeyRestoreParts extends RestoreParts {
  readonly manifest: Manifest;
  readonly erasedIn: (partition: string) => Promise<ErasedRecords>;
}

const PARALLEL_KEYS = 256;
const PARALLEL_COMPANIONS = 16;
const QUORUM = { consistency: 'QUORUM' } as const;

/** Returns the partitions that hold idempotency keys: the shared one, and then the companions of serial partitions. */
export async function keySources(
  calls: ClusterCalls,
  partitions: readonly { readonly name: string }[],
  options: { readonly skipsLost: boolean },
): Promise<PartitionSource[]> {
  const sources = [new PartitionSource(calls, IDEMPOTENCY_PARTITION, options)];
  const serial = partitions.filter(({ name }) => isSerialPartition(name));
  await forEachConcurrently(serial, PARALLEL_COMPANIONS, async ({ name }) => {
    const source = new PartitionSource(calls, usedKeysOf(name), options);
    const { head, trimmedTo } = await source.describe();
    if (head > trimmedTo) sources.push(source);
  });
  return sources;
}

/** Saves the latest state of each idempotency key. Call it after the records have been saved. */
export async function backupIdempotencyKeys(
  sources: readonly PartitionSource[],
  writer: ChunkWriter,
): Promise<InternalChunk[]> {
  await forEachConcurrently(sources, PARALLEL_COMPANIONS, (source) => source.findLost());
  // The batches are read first, because a key has a state of its own before it leaves its batch. That state replaces
  // the batch's, and a key in a companion replaces that in the shared partition, so they are in different chunks.
  const [shared, companions] = [sources.slice(0, 1), sources.slice(1)];
  const chunks = [
    ...(await writer.write(latestStates(shared, BATCH_PREFIX), () => {})),
    ...(await writer.write(latestStates(shared), () => {})),
    ...(await writer.write(latestStates(companions), () => {})),
  ];
  return chunks.map((chunk) => ({ ...chunk, hasIdempotencyKeys: true }));
}

/** Yields the states of the keys' registers, or with BATCH_PREFIX those of the partitions' registers. */
async function* latestStates(sources: readonly PartitionSource[], prefix = ''): AsyncGenerator<Uint8Array[]> {
  let previous: string | undefined;
  for (const source of sources)
    for await (const frames of source.keys({ prefix }))
      yield frames.filter((frame) => {
        const name = registerOf(frame);
        if (name === undefined || name === previous || (prefix === '' && name.startsWith(BATCH_PREFIX)))
          return false;
        previous = name;
        return true;
      });
}

/** Returns the name of the register whose state the frame holds, or undefined if the frame holds no state. */
function registerOf(frame: Uint8Array): string | undefined {
  return /^(.+)\//.exec(readFrame(frame).key ?? '')?.[1];
}

/**
 * Restores the idempotency keys, except those of records that were trimmed or dropped before the backup. Call it after
 * the records have been restored.
 */
export async function restoreIdempotencyKeys(manifest: Manifest, parts: RestoreParts): Promise<void> {
  const { client, calls, store } = parts;
  const registers = client.partition(IDEMPOTENCY_PARTITION, { codec: jsonCodec() });
  const partitions = new Map(manifest.partitions.map((partition) => [partition.name, partition]));
  const receipts = new Map<string, Promise<ErasedRecords>>();
  const erasedIn = (partition: string): Promise<ErasedRecords> =>
    receipts.getOrInsertComputed(partition, () => ErasedRecords.read(store, partition));
  for (const chunk of manifest.consumers.filter(({ hasIdempotencyKeys }) => hasIdempotencyKeys)) {
    const keys = (await readChunk(store, chunk)).flatMap(keysIn);
    await forEachConcurrently(keys, PARALLEL_KEYS, async ([name, saved]) => {
      const state = await restoredState(saved, partitions.get(saved.partition), {
        ...parts,
        manifest,
        erasedIn,
      });
      if (state !== null) await calls.retried(() => registers.put(`${name}/restored`, state, QUORUM));
    });
  }
}

function keysIn(frame: Uint8Array): [name: string, state: IdempotencyState][] {
  const saved: IdempotencyState | KeyBatch | null = JSON.parse(
    Buffer.from(readFrame(frame).value).toString(),
  );
  if (saved === null) return [];
  if ('step' in saved) return [[registerOf(frame) as string, saved]];
  return saved.keys.map((key) => [key[0], sendingKeyOf(saved.of, key)]);
}

/** Returns the state that a key has in the restored cluster, or null if its records were trimmed or dropped. */
async function restoredState(
  saved: IdempotencyState,
  backedUp: BackedUpPartition | undefined,
  { client, calls, manifest, erasedIn }: KeyRestoreParts,
): Promise<IdempotencyState | null> {
  if (backedUp === undefined) return null;
  const { trimmedTo, head } = backedUp;
  const erased = await erasedIn(saved.partition);
  const ids = saved.appendKeys.map((key) => Buffer.from(key, 'base64'));
  let unknown = saved;
  if (saved.step === 'stored') {
    const { written, ...sent } = saved;
    const { firstCounter, origin } = written;
    if (firstCounter + ids.length - 1 <= trimmedTo) return null;
    if (head !== undefined) return firstCounter <= head ? saved : null;
    // Check the last record that was not erased, because a backup may hold only the first part of a batch.
    const last = ids.findLastIndex((id) => !erased.has(id));
    if (last < 0 || firstCounter + last <= trimmedTo) return saved;
    const partition = client.partition(sent.partition, { codec: bytesCodec });
    const version = formatVersion({ counter: firstCounter + last, origin });
    if ((await calls.retried(() => partition.read(version, QUORUM))) !== undefined) return saved;
    unknown = { ...sent, step: 'sending' };
  }
  // A retry sends all of the key's values again. Only an eraser keeps it from storing one that was erased.
  const erasers = ids.flatMap((id) => erased.eraserFor(id, Date.parse(manifest.madeAt)) ?? []);
  await loadFrames(calls, saved.partition, erasers);
  return unknown;
}
