/** Disk fault injection: a library preloaded into nodes, and the control file that configures it. */
import { execFile } from 'node:child_process';
import { rmSync, writeFileSync } from 'node:fs';
import { constants } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

export interface DiskRefusal {
  /** A substring of the paths of the files that fail. `log` matches the whole store. */
  readonly file: 'data.mdb' | 'journal' | 'segment' | 'log';
  readonly error: 'EIO' | 'ENOSPC' | 'EDQUOT';
  /** The part of an LMDB commit that fails: its pages, their flush, or the meta page. */
  readonly what: 'pages' | 'flush' | 'head';
  readonly isOnce: boolean;
  /** Whether a write that flushes reaches the page cache before it fails. */
  readonly isKept?: boolean;
}

const SOURCE = fileURLToPath(new URL('../src/failing-disk.c', import.meta.url));

/** Builds the library in a directory and returns its path, or undefined without Linux and a C compiler. */
export async function buildFailingDisk(folder: string): Promise<string | undefined> {
  if (process.platform !== 'linux') return undefined;
  const library = join(folder, 'failing-disk.so');
  try {
    await promisify(execFile)('cc', ['-shared', '-fPIC', '-O1', '-o', library, SOURCE, '-ldl']);
    return library;
  } catch {
    return undefined;
  }
}

/**
 * Controls the disk faults of a process, one fault at a time. It cannot affect a program that bypasses the C library,
 * as Go programs do.
 */
export class FailingDisk {
  readonly #library: string;
  readonly #controlFile: string;

  /** `controlFile` must be a path that nothing else uses. */
  constructor(library: string, controlFile: string) {
    this.#library = library;
    this.#controlFile = controlFile;
  }

  /** Environment variables for a process that uses this disk. */
  get environment(): Record<string, string> {
    return { LD_PRELOAD: this.#library, FAILING_DISK: this.#controlFile };
  }

  refuse({ file, error, what, isOnce, isKept = false }: DiskRefusal): void {
    const fields = [file, constants.errno[error], what, Number(isOnce), Number(isKept)];
    writeFileSync(this.#controlFile, `refuse ${fields.join(' ')}`);
  }

  /** Makes flushes block, without an error, until `work()` is called. */
  hang(): void {
    writeFileSync(this.#controlFile, 'hang');
  }

  /** Multiplies the duration of each flush by an integer factor. The real duration is first clamped to 1 to 10 ms. */
  slowDown(factor: number): void {
    writeFileSync(this.#controlFile, `slow ${factor}`);
  }

  work(): void {
    rmSync(this.#controlFile, { force: true });
  }
}
