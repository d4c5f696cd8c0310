/** Writes output to stdout, a new file, or a special file such as a named pipe. */
import { fchmodSync, fstatSync, statSync } from 'node:fs';
import { type FileHandle, open, rm } from 'node:fs/promises';
import { codeOf, MendlogError } from '@mendlog/core';
import { outputFailure, unlessAborted } from '../common/signals.ts';
import { toStandardOutput } from './output-lines.ts';

type Write = (chunk: string) => Promise<void>;

/**
 * Runs `work` with a function that writes to `path`, or to stdout if the path is undefined or `-`. Never overwrites a
 * file, makes it private to its owner, and flushes it at the end. If a write fails, the file is removed. If `work` fails, the partial output is kept,
 * unless it is empty.
 */
export async function writingTo(
  path: string | undefined,
  signal: AbortSignal,
  work: (write: Write) => Promise<void>,
): Promise<void> {
  if (path === undefined || path === '-') {
    closeRedirectedFile();
    await work((chunk) => unlessAborted(signal, toStandardOutput(chunk)));
    return;
  }
  const isSpecial = isDevice(path);
  const file = await opened(path, isSpecial ? 'w' : 'wx');
  const unlessFull = async (writing: Promise<void>) => {
    try {
      await writing;
    } catch (cause) {
      if (!isSpecial) await rm(path, { force: true });
      throw outputFailure(path, cause);
    }
  };
  try {
    await work((chunk) => unlessFull(file.writeFile(chunk)));
    // A pipe cannot be flushed.
    if (!isSpecial) await unlessFull(file.sync());
  } catch (thrown) {
    if (!isSpecial && (await file.stat()).size === 0) await rm(path, { force: true });
    throw thrown;
  } finally {
    await file.close();
  }
}

/** Makes a file private that the shell has just created for `>`. */
function closeRedirectedFile(): void {
  try {
    const stat = fstatSync(process.stdout.fd);
    if (stat.isFile() && stat.size === 0) fchmodSync(process.stdout.fd, 0o600);
  } catch {
    // The file belongs to another user, or its file system has no modes.
  }
}

/** Whether the path exists and is neither a file nor a directory, so that writing overwrites nothing. */
function isDevice(path: string): boolean {
  const found = statSync(path, { throwIfNoEntry: false });
  return found !== undefined && !found.isFile() && !found.isDirectory();
}

async function opened(path: string, flags: 'w' | 'wx'): Promise<FileHandle> {
  try {
    return await open(path, flags, 0o600);
  } catch (cause) {
    if (codeOf(cause) !== 'EEXIST') throw outputFailure(`the file ${path}`, cause);
    throw new MendlogError(
      'BAD_CONFIG',
      `cannot write the file ${path}: it already exists and will not be overwritten`,
      { cause },
    );
  }
}
