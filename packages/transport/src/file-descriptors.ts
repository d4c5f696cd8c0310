/**
 * Keeps code from being loaded while the process is short of file descriptors. Node.js remembers a failed `import()`
 * and an unreadable package.json until the process ends, so such an attempt could never be repeated.
 */
import { closeSync, openSync, readFileSync } from 'node:fs';
import { devNull } from 'node:os';
import { codeOf, MendlogError } from '@mendlog/core';

/**
 * The number of free file descriptors required before loading a module. It covers the files that the loader reads
 * concurrently, and those that other threads open meanwhile.
 */
const SPARE_MIN = 16;

/** How many files the process may have open. Infinity where that is unknown, as outside Linux. */
export function openFilesMax(): number {
  try {
    return Number(/^Max open files +(\d+)/m.exec(readFileSync('/proc/self/limits', 'utf8'))?.[1] ?? Infinity);
  } catch {
    return Infinity;
  }
}

export function hasSpareDescriptors(): boolean {
  const opened: number[] = [];
  try {
    while (opened.length < SPARE_MIN) opened.push(openSync(devNull, 'r'));
    return true;
  } catch (thrown) {
    return codeOf(thrown) !== 'EMFILE' && codeOf(thrown) !== 'ENFILE';
  } finally {
    for (const descriptor of opened) closeSync(descriptor);
  }
}

/**
 * Returns a function that loads a module on first use. While file descriptors are short, it rejects with UNAVAILABLE
 * instead.
 */
export function lazyModule<Module>(load: () => Promise<Module>): () => Promise<Module> {
  let loaded: Module | undefined;
  return async () => {
    if (loaded === undefined && !hasSpareDescriptors())
      throw new MendlogError('UNAVAILABLE', 'the process has too many open files; retry, or raise ulimit -n');
    loaded ??= await load();
    return loaded;
  };
}
