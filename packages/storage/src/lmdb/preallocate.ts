/**
 * Preallocates disk space for a file with fallocate(2), which Node.js does not expose.
 *
 * The file's size and contents do not change, so readers see no difference, but nothing else can take the
 * reserved space.
 */
import { closeSync, openSync } from 'node:fs';
import { koffi } from '../disk/koffi.ts';

const KEEP_SIZE = 1;

type Fallocate = (file: number, mode: number, at: number, bytes: number) => number;

// Other platforms lack fallocate, or use 32-bit offsets.
const hasFallocate = process.platform === 'linux' && ['x64', 'arm64'].includes(process.arch);
const fallocate: Fallocate | undefined = hasFallocate
  ? koffi.load(null).func('int fallocate(int file, int mode, int64_t at, int64_t bytes)')
  : undefined;

/** Preallocates `bytes` from offset `at`. Does nothing if the disk is full or lacks support. */
export function allocate(path: string, at: number, bytes: number): void {
  if (fallocate === undefined) return;
  try {
    const file = openSync(path, 'r+');
    fallocate(file, KEEP_SIZE, at, bytes);
    closeSync(file);
  } catch {
    // For example, too many open files. Writes work without preallocation.
  }
}
