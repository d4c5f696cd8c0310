/** Files with a secret or a token: their owner alone reads them, and a crash leaves one whole or not at all. */
import { randomUUID } from 'node:crypto';
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { codeOf, MendlogError, messageOf } from '@mendlog/core';
import { whyUnreadable } from './file-errors.js';

/** Empty where there is no such file. Throws BAD_CONFIG. */
export function readPrivateFile(file: string): string {
  try {
    return readFileSync(file, 'utf8').trim();
  } catch (cause) {
    if (codeOf(cause) === 'ENOENT') return '';
    throw new MendlogError('BAD_CONFIG', `cannot read ${file}: ${whyUnreadable(cause)}`, { cause });
  }
}

/** Throws BAD_CONFIG. */
export function writePrivateFile(file: string, line: string): void {
  const draft = `${file}.${randomUUID()}`;
  try {
    writeFileSync(draft, `${line}\n`, { mode: 0o600, flag: 'wx', flush: true });
    renameSync(draft, file);
  } catch (cause) {
    throw new MendlogError('BAD_CONFIG', `cannot write ${file}: ${messageOf(cause)}`, { cause });
  }
}
