/** `mendlog import`: imports an exported partition into a stopped node or a running cluster. */
import { once } from 'node:events';
import { createReadStream, statSync } from 'node:fs';
import { addAbortSignal, type Readable } from 'node:stream';
import { importArchive, importIntoCluster, savedReceipts } from '@mendlog/transfer';
import { type ImportOptions, type ImportResult, importPartition } from '@mendlog/transfer/offline';
import { cannotRead } from '../common/file-errors.ts';
import { type ClusterOptions, connectCluster } from '../connection/connect-cluster.ts';
import { type FolderOptions, openInsteadOfCluster } from '../offline/stopped-node.ts';
import { counted } from '../terminal/format-numbers.ts';
import { MessagePrinter } from '../terminal/message-printer.ts';
import { warn } from '../terminal/standard-error.ts';
import { ifInterrupted, TRANSFER_CLIENT } from './cluster-backup.ts';

export interface ImportCommandOptions
  extends FolderOptions,
    Pick<ClusterOptions, 'cluster'>,
    Omit<ImportOptions, 'receipts' | 'onProgress'> {
  readonly backups?: string;
}

export async function runImport(
  path: string | undefined,
  options: ImportCommandOptions,
  signal: AbortSignal,
): Promise<void> {
  const printer = new MessagePrinter(process.stderr);
  const { partition, into, overwrite, allowExpired, keepOptions, retention, backups } = options;
  const how = {
    partition,
    into,
    overwrite,
    allowExpired,
    keepOptions,
    retention,
    receipts: backups === undefined ? undefined : savedReceipts({ backups, signal }),
    onProgress: (count: number) => printer.progress(`${counted(count, 'record')} read`),
  };
  const input = async () =>
    addAbortSignal(signal, path === undefined || path === '-' ? process.stdin : await opened(path));
  let result: ImportResult;
  if (options.cluster === undefined) {
    const chunks = await input();
    await using node = await openInsteadOfCluster({ ...options, signal });
    result = await importPartition(node.store, chunks, how);
  } else {
    await using cluster = await connectCluster(options, signal, TRANSFER_CLIENT);
    result = await (path !== undefined && isArchive(path)
      ? importArchive(cluster.client, { ...how, from: path, signal })
      : importIntoCluster(cluster.client, await input(), { ...how, signal })
    ).catch(ifInterrupted(signal, 'the import is incomplete: run it again to resume'));
  }
  printer.clear();
  process.stdout.write(`${inWords(result)}\n`);
  for (const warning of result.warnings ?? []) warn(warning);
}

function isArchive(path: string): boolean {
  return path.startsWith('s3://') || statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
}

function inWords(result: ImportResult): string {
  const { partition, records, added, kept, replaced } = result;
  // Scripts parse this line: keep its wording.
  return [
    `${counted(records, 'record')} of ${partition} read, ${added} of them new`,
    replaced > 0 ? `; ${counted(replaced, 'key')} had another value before` : '',
    kept > 0 ? `; ${counted(kept, 'present value')} kept, which --overwrite replaces` : '',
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
    throw cannotRead(`the export ${path}`, cause);
  }
}
