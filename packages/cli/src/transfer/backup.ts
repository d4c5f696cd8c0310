/** `mendlog backup`: backs up a stopped node. For a running node, use MendlogNode.backup(). */
import type { BackupManifest } from '@mendlog/transfer/offline';
import { type FolderOptions, openInsteadOfCluster, warnOfSetAsideStores } from '../offline/stopped-node.ts';
import { bytesInWords, counted, percentOf } from '../terminal/format-numbers.ts';
import { MessagePrinter } from '../terminal/message-printer.ts';

export interface BackupCommandOptions extends FolderOptions {
  readonly to: string;
}

export async function runBackup(options: BackupCommandOptions, signal: AbortSignal): Promise<void> {
  await using node = await openInsteadOfCluster({ ...options, signal });
  warnOfSetAsideStores(node);
  const printer = new MessagePrinter(process.stderr);
  const manifest = await node.store.backup(options.to, {
    signal,
    onProgress: ({ step, bytes, bytesInAll }) =>
      printer.progress(`${step} ${bytesInWords(bytesInAll)}: ${percentOf(bytes, bytesInAll)}`),
  });
  printer.clear();
  process.stdout.write(`backup of ${summaryOf(manifest)} in ${options.to}\n`);
}

/** Summarises a backup as a phrase to embed in a sentence. */
export function summaryOf({ nodeId, partitions, files, complete }: BackupManifest): string {
  const records = partitions.reduce((sum, partition) => sum + partition.records, 0);
  const bytes = files.reduce((sum, file) => sum + file.bytes, 0);
  const held = `${counted(records, 'record')} in ${counted(partitions.length, 'partition')}`;
  const caveat =
    complete === undefined
      ? ', completeness unknown'
      : complete
        ? ''
        : ', incomplete: the node was recovering';
  return `${nodeId} (${held}, ${bytesInWords(bytes)}${caveat})`;
}
