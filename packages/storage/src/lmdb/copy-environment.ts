/**
 * Copies a snapshot of an environment, as mdb_env_copy does: the meta pages between two transactions, then the other
 * pages while a reader keeps them from being reused. The copy function of lmdb-js is not used, because it cannot be
 * cancelled, and aborts the whole process if a worker thread ends during it.
 */
import { readSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import type { OpenedEnvironment } from './opened-environment.ts';

const META_PAGES = 2;
const CHUNK_BYTES = 4 * 1024 ** 2;

export async function copyEnvironment(
  opened: OpenedEnvironment,
  { from, to, signal }: { from: string; to: string; signal: AbortSignal | undefined },
): Promise<void> {
  await using source = await open(join(from, 'data.mdb'), 'r');
  await using target = await open(join(to, 'data.mdb'), 'wx');
  const { metas, end, reader } = await opened.betweenTransactions(() => {
    const metas = Buffer.alloc(META_PAGES * opened.pageBytes);
    readSync(source.fd, metas, { position: 0 });
    opened.root.resetReadTxn();
    return { metas, end: opened.end, reader: opened.root.useReadTransaction() };
  });
  try {
    await target.appendFile(metas);
    const chunk = Buffer.allocUnsafeSlow(CHUNK_BYTES);
    for (let at = metas.length; at < end;) {
      signal?.throwIfAborted();
      const { bytesRead } = await source.read(chunk, 0, Math.min(CHUNK_BYTES, end - at), at);
      // The last pages may be free, and never have been written.
      if (bytesRead === 0) return;
      await target.appendFile(chunk.subarray(0, bytesRead));
      at += bytesRead;
    }
  } finally {
    reader.done();
  }
}
