/** `mendlog backup`, `restore` and `verify-backup` for a stopped node. For a running node, use MendlogNode.backup(). */
import { loadKernel } from '@mendlog/merkle';
import { secretOfFolder } from '@mendlog/storage';
import {
  type BackupManifest,
  restoreBackup,
  type VerifyProgress,
  verifyBackup,
} from '@mendlog/transfer/offline';
import { readConfig } from '../common/config.ts';
import { readSecretsOfData } from '../common/secret.ts';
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
    onProgress: (done) => printer.progress(bytesDone(done.step, done)),
  });
  printer.clear();
  process.stdout.write(`backup of ${summaryOf(manifest)} in ${options.to}\n`);
}

export interface RestoreCommandOptions {
  readonly to: string;
  readonly id?: string;
  readonly tokens?: boolean;
}

export async function runRestore(
  from: string,
  { to, id, tokens }: RestoreCommandOptions,
  signal: AbortSignal,
): Promise<void> {
  const printer = new MessagePrinter(process.stderr);
  const { nodeId, manifest } = await restoreBackup({
    from,
    to,
    nodeId: id,
    tokens,
    signal,
    onProgress: (done) => printer.progress(bytesDone('hashing', done)),
  });
  printer.clear();
  process.stdout.write(`${to} is a data folder of ${nodeId}, from the backup of ${summaryOf(manifest)}\n`);
}

export async function runVerifyBackup(
  folder: string,
  options: FolderOptions,
  signal: AbortSignal,
): Promise<void> {
  const config = readConfig({ secretFile: options.secretFile }, options.config);
  const secrets = readSecretsOfData(config);
  const kernel = loadKernel();
  const printer = new MessagePrinter(process.stderr);
  const manifest = await verifyBackup(folder, {
    kernel,
    secret: secretOfFolder(folder, { kernel, secrets }) ?? secrets.meant,
    signal,
    onProgress: (progress) => printer.progress(progressInWords(progress)),
  });
  printer.clear();
  // Scripts parse this line: keep its wording.
  process.stdout.write(`the backup of ${summaryOf(manifest)} is sound, made ${manifest.madeAt}\n`);
}

function bytesDone(step: string, { bytes, bytesInAll }: { bytes: number; bytesInAll: number }): string {
  return `${step} ${bytesInWords(bytesInAll)}: ${percentOf(bytes, bytesInAll)}`;
}

function progressInWords(progress: VerifyProgress): string {
  switch (progress.step) {
    case 'hashing':
      return bytesDone('hashing', progress);
    case 'copying':
      return `copying ${progress.path}`;
    case 'reading':
      return `reading: ${progress.records} of ${progress.recordsInAll} records`;
  }
}

/** Summarises a backup as a phrase to embed in a sentence. */
function summaryOf({ nodeId, partitions, files, complete }: BackupManifest): string {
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
