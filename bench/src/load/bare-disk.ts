/** The baseline for cluster results: one process appends blobs to a file and flushes after each. */
import { closeSync, fdatasyncSync, ftruncateSync, openSync, rmSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import type { Run } from '../harness/run.ts';

/** The file is truncated at this size, so that a fast disk does not fill up. */
const FILE_BYTES_MAX = 256 * 1024 * 1024;

export interface BareDisk {
  readonly blobBytes: number;
  readonly syncsPerSecond: number;
}

/** Leaves no file. Rejects if the run is aborted. */
export async function measureBareDisk(run: Run, blobBytes: number, seconds: number): Promise<BareDisk> {
  const file = join(run.folder(), 'bare-disk');
  const blob = Buffer.alloc(blobBytes, 'mendlog ');
  const fd = openSync(file, 'w');
  try {
    const startedMs = performance.now();
    let syncs = 0;
    for (let bytes = 0; performance.now() - startedMs < seconds * 1000; bytes += blobBytes) {
      if (bytes > FILE_BYTES_MAX) {
        ftruncateSync(fd, 0);
        bytes = 0;
      }
      writeSync(fd, blob, 0, blobBytes, bytes);
      fdatasyncSync(fd);
      syncs++;
      // Yield so that signals are handled.
      await setImmediate();
      run.signal.throwIfAborted();
    }
    return { blobBytes, syncsPerSecond: (1000 * syncs) / (performance.now() - startedMs) };
  } finally {
    closeSync(fd);
    rmSync(file);
  }
}
