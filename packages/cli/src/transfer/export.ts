/** `mendlog export`: writes a partition as JSON Lines to stdout or a file. */

import { exportFromCluster } from '@mendlog/transfer';
import { exportPartition } from '@mendlog/transfer/offline';
import { type ClusterOptions, connectCluster } from '../connection/connect-cluster.js';
import { type FolderOptions, openInsteadOfCluster, warnOfSetAsideStores } from '../offline/stopped-node.js';
import { counted } from '../terminal/format-numbers.js';
import { MessagePrinter } from '../terminal/message-printer.js';
import { writingTo } from '../terminal/output.js';
import { ifInterrupted, TRANSFER_CLIENT } from './cluster-backup.js';

export interface ExportCommandOptions extends FolderOptions, Pick<ClusterOptions, 'cluster'> {
  readonly partition: string;
  readonly to?: string;
}

type Lines = (
  onProgress: (records: number) => void,
  onWarning: (warning: string) => void,
) => AsyncIterable<string>;

export async function runExport(options: ExportCommandOptions, signal: AbortSignal): Promise<number> {
  const { partition, to = '-' } = options;
  if (options.cluster !== undefined) {
    await using cluster = await connectCluster(options, signal, TRANSFER_CLIENT);
    const writing = writeAll(
      (onProgress, onWarning) =>
        exportFromCluster(cluster.client, partition, { signal, onProgress, onWarning }),
      options,
      signal,
    );
    if (to === '-') return await writing;
    return await writing.catch(ifInterrupted(signal, `${to} is incomplete: delete it and export again`));
  }
  await using node = await openInsteadOfCluster({ ...options, signal });
  warnOfSetAsideStores(node);
  return await writeAll(
    (onProgress) => exportPartition(node.store, partition, { onProgress }),
    options,
    signal,
  );
}

async function writeAll(
  linesOf: Lines,
  { partition, to }: ExportCommandOptions,
  signal: AbortSignal,
): Promise<number> {
  const printer = new MessagePrinter(process.stderr);
  let records = 0;
  const lines = linesOf(
    (count) => {
      records = count;
      printer.progress(`${counted(count, 'record')} of ${partition}`);
    },
    (warning) => printer.say(`warning: ${warning}`),
  );
  await writingTo(to, signal, async (write) => {
    for await (const chunk of lines) {
      signal.throwIfAborted();
      await write(chunk);
    }
  });
  printer.say(`${counted(records, 'record')} of ${partition} exported`);
  return 0;
}
