/** Secret and token files: readable only by their owner, and written atomically. */
import { randomUUID } from 'node:crypto';
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { codeOf, MendlogError, messageOf } from '@mendlog/core';
import { cannotRead } from './file-errors.ts';

/** Returns a file's trimmed text, or an empty string if it does not exist. Throws BAD_CONFIG if it is unreadable. */
export function readPrivateFile(file: string): string {
  try {
    return readFileSync(file, 'utf8').trim();
  } catch (cause) {
    if (codeOf(cause) === 'ENOENT') return '';
    throw cannotRead(file, cause);
  }
}

/** Replaces the file atomically. Throws BAD_CONFIG. */
export function writePrivateFile(file: string, line: string): void {
  const draft = `${file}.${randomUUID()}`;
  try {
    writeFileSync(draft, `${line}\n`, { mode: 0o600, flag: 'wx', flush: true });
    renameSync(draft, file);
  } catch (cause) {
    throw new MendlogError('BAD_CONFIG', `cannot write ${file}: ${messageOf(cause)}`, { cause });
  }
}
