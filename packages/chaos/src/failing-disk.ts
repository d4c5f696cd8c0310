/** Disk fault injection: a library preloaded into nodes, and the control file that configures it. */
import { execFile } from 'node:child_process';
import { rmSync, writeFileSync } from 'node:fs';
import { constants } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import type { DiskRefusal } from './fault.js';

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
    return { LD_PRELOAD: this.#library, MENDLOG_CHAOS_DISK: this.#controlFile };
  }

  refuse({ error, file, what, isOnce }: DiskRefusal): void {
    const number = constants.errno[error];
    writeFileSync(this.#controlFile, `${file} ${number} ${what} ${isOnce ? 'once' : 'always'}`);
  }

  work(): void {
    rmSync(this.#controlFile, { force: true });
  }
}
