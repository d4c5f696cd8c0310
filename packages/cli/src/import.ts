/** `mendlog import`: imports an exported partition into a stopped node. */
import { once } from 'node:events';
import { createReadStream } from 'node:fs';
import { addAbortSignal, type Readable } from 'node:stream';
import { MendlogError } from '@mendlog/core';
import { type ImportResult, importPartition } from '@mendlog/node/backup';
import { whyUnreadable } from './file-errors.js';
import { counted } from './format-numbers.js';
import { Narrator } from './message-printer.js';
import { type FolderOptions, openStoppedNode } from './stopped-node.js';

export interface ImportCommandOptions extends FolderOptions {
  readonly partition?: string;
  readonly into?: string;
  readonly overwrite?: boolean;
}

export async function runImport(
  path: string | undefined,
  options: ImportCommandOptions,
  signal: AbortSignal,
): Promise<number> {
  const input = path === undefined || path === '-' ? process.stdin : await opened(path);
  await using node = openStoppedNode(options);
  const narrator = new Narrator(process.stderr);
  const result = await importPartition(node.store, addAbortSignal(signal, input), {
    partition: options.partition,
    into: options.into,
    overwrite: options.overwrite,
    onProgress: (count) => narrator.progress(`${counted(count, 'record')} read`),
  });
  narrator.clear();
  process.stdout.write(`${inWords(result)}\n`);
  return 0;
}

function inWords(result: ImportResult): string {
  const { partition, records, added, kept, replaced, trimmedTo, fencedTo } = result;
  // Scripts parse this line: keep its wording.
  return [
    `${counted(records, 'record')} of ${partition} read, ${added} of them new`,
    replaced > 0 ? `; ${counted(replaced, 'key')} had another value before` : '',
    kept > 0 ? `; ${counted(kept, 'present value')} kept, which --overwrite replaces` : '',
    trimmedTo > 0 ? `; what lies at or below ${trimmedTo} is trimmed here and was left out` : '',
    fencedTo > 0 ? `; new records at or below ${fencedTo} come too late (FENCED) and were left out` : '',
  ].join('');
}

async function opened(path: string): Promise<Readable> {
  const stream = createReadStream(path);
  try {
    await once(stream, 'ready');
    // Opening a directory succeeds; only reading it fails.
    await once(stream, 'readable');
    return stream;
  } catch (cause) {
    throw new MendlogError('BAD_CONFIG', `cannot read the export ${path}: ${whyUnreadable(cause)}`, {
      cause,
    });
  }
}
