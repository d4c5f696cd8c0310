import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';

/** The fenced blocks of a page in docs/ that have this info string, so that a test runs what readers copy. */
export function docBlocks(page: string, info: string): string[] {
  const parts = readFileSync(resolve(import.meta.dirname, '../../docs', page), 'utf8').split('```');
  return parts.filter((part) => part.startsWith(`${info}\n`)).map((part) => part.slice(info.length + 1));
}
