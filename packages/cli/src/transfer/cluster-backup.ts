/** `mendlog backup --cluster` and `mendlog restore --cluster`, and `mendlog verify-backup` of their backups. */
import {
  type BackupSummary,
  backupCluster,
  type ClusterBackupOptions,
  restoreCluster,
  restorePartition,
  type TransferProgress,
  verifyClusterBackup,
} from '@mendlog/transfer';
import { type ClusterOptions, connectCluster } from '../connection/connect-cluster.ts';
import { bytesInWords, counted, percentOf } from '../terminal/format-numbers.ts';
import { MessagePrinter } from '../terminal/message-printer.ts';

interface BackupChoice {
  readonly backup?: string;
}

/** Client options for transfers. The timeout is long, because a page of a backup may take a while on a busy cluster. */
export const TRANSFER_CLIENT = { timeoutMs: 30_000 };

export async function runClusterBackup(
  options: ClusterOptions & Pick<ClusterBackupOptions, 'to' | 'allowIncomplete' | 'newCluster'>,
  signal: AbortSignal,
): Promise<void> {
  await using cluster = await connectCluster(options, signal, TRANSFER_CLIENT);
  const { to, allowIncomplete, newCluster } = options;
  const backup = await shown((onProgress) =>
    backupCluster(cluster.client, { to, allowIncomplete, newCluster, signal, onProgress }),
  );
  process.stdout.write(`${inWords(backup)} in ${options.to}; ${bytesInWords(backup.sentBytes)} sent\n`);
}

export async function runClusterRestore(
  from: string,
  options: ClusterOptions &
    BackupChoice & {
      readonly retention?: boolean;
      readonly tokens?: boolean;
      readonly partition?: string;
      readonly into?: string;
    },
  signal: AbortSignal,
): Promise<void> {
  await using cluster = await connectCluster(options, signal, TRANSFER_CLIENT);
  const { backup: id, retention, tokens, partition, into = partition } = options;
  const common = { from, id, retention, signal };
  const backup = await shown((onProgress) =>
    partition === undefined
      ? restoreCluster(cluster.client, { ...common, tokens, onProgress })
      : restorePartition(cluster.client, { ...common, onProgress, partition, into }),
  ).catch(ifInterrupted(signal, 'the restore is incomplete: run it again to resume'));
  const what =
    partition === undefined
      ? `the ${inWords(backup)}`
      : `${counted(backup.records, 'record')} into ${into} from the backup ${backup.id}`;
  process.stdout.write(`restored ${what}, made ${backup.madeAt}\n`);
}

export async function runVerifyClusterBackup(
  from: string,
  { backup: id }: BackupChoice,
  signal: AbortSignal,
): Promise<void> {
  const backup = await shown((onProgress) => verifyClusterBackup({ from, id, signal, onProgress }));
  process.stdout.write(`the ${inWords(backup)} is intact, made ${backup.madeAt}\n`);
}

/**
 * Returns a catch handler that rethrows. After Ctrl-C, which prints no error, it first prints `warning` to say what is
 * left incomplete.
 */
export function ifInterrupted(signal: AbortSignal, warning: string): (thrown: unknown) => never {
  return (thrown) => {
    if (signal.aborted) new MessagePrinter(process.stderr).say(`warning: ${warning}`);
    throw thrown;
  };
}

/** Runs a backup, restore or verification, showing its progress and then its warnings on stderr. */
async function shown<Summary extends BackupSummary>(
  work: (onProgress: (progress: TransferProgress) => void) => Promise<Summary>,
): Promise<Summary> {
  const printer = new MessagePrinter(process.stderr);
  const summary = await work(({ records, recordsInAll }) =>
    printer.progress(`${counted(records, 'record')}: ${percentOf(records, recordsInAll)}`),
  ).finally(() => printer.clear());
  for (const warning of summary.warnings) printer.say(`warning: ${warning}`);
  return summary;
}

function inWords({ id, records, partitions, bytes }: BackupSummary): string {
  return `backup ${id} (${counted(records, 'record')} in ${counted(partitions, 'partition')}, ${bytesInWords(bytes)})`;
}
