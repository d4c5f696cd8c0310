// Helpers for the backup and export tests: fill a partition, export it as text, and react to flushes.
import { randomBytes } from 'node:crypto';
import { open } from 'node:fs/promises';
import { bytesCodec, type Client } from '@mendlog/client';
import { all } from '@mendlog/test-support/collect';
import { vi } from 'vitest';
import { exportFromCluster } from '../src/index.ts';

export const exported = async (client: Client, name: string) =>
  (await all(exportFromCluster(client, name))).join('');

/** In small batches, so that no append waits for long on a busy machine. */
export async function fill(client: Client, name: string, count: number): Promise<void> {
  const partition = client.partition(name, { codec: bytesCodec });
  for (let left = count; left > 0; left -= 1000) {
    await partition.appendAll(Array.from({ length: Math.min(left, 1000) }, () => randomBytes(200)));
  }
}

/** Runs in place of each flush of a backup's files. */
export async function onFlush(change: () => Promise<unknown>) {
  await using handle = await open(import.meta.filename);
  return vi.spyOn(Object.getPrototypeOf(handle), 'sync').mockImplementation(change);
}
