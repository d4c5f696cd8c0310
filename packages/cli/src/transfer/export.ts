/** `mendlog export`: writes a partition as JSON Lines to stdout or a file. */

import { join } from 'node:path';
import { MendlogError } from '@mendlog/core';
import { damagedPlaces } from '@mendlog/storage';
import { exportFromCluster } from '@mendlog/transfer';
import { exportPartition } from '@mendlog/transfer/offline';
import { type ClusterOptions, connectCluster } from '../connection/connect-cluster.ts';
import { type FolderOptions, openInsteadOfCluster, warnOfSetAsideStores } from '../offline/stopped-node.ts';
import { counted } from '../terminal/format-numbers.ts';
import { MessagePrinter } from '../terminal/message-printer.ts';
import { writingTo } from '../terminal/output.ts';
import { ifInterrupted, TRANSFER_CLIENT } from './cluster-backup.ts';

export interface ExportCommandOptions extends FolderOptions, Pick<ClusterOptions, 'cluster'> {
  readonly partition: string;
  readonly to?: string;
  readonly allowIncomplete?: boolean;
}

export async function runExport(options: ExportCommandOptions, signal: AbortSignal): Promise<void> {
  const { partition, to = '-', allowIncomplete } = options;
  const printer = new MessagePrinter(process.stderr);
  let records = 0;
  const onProgress = (count: number): void => {
    records = count;
    printer.progress(`${counted(count, 'record')} of ${partition}`);
  };
  async function writeAll(lines: AsyncIterable<string>): Promise<void> {
    await writingTo(to, signal, async (write) => {
      for await (const chunk of lines) {
        signal.throwIfAborted();
        await write(chunk);
      }
    });
    printer.say(`${counted(records, 'record')} of ${partition} exported`);
  }

  if (options.cluster !== undefined) {
    await using cluster = await connectCluster(options, signal, TRANSFER_CLIENT);
    const onWarning = (warning: string) => printer.say(`warning: ${warning}`);
    const writing = writeAll(exportFromCluster(cluster.client, partition, { signal, onProgress, onWarning }));
    if (to === '-') return await writing;
    return await writing.catch(ifInterrupted(signal, `delete ${to}, if it was begun, and export again`));
  }
  await using node = await openInsteadOfCluster({ ...options, signal });
  const [damaged] = damagedPlaces(node.dataDir);
  if (damaged !== undefined && !allowIncomplete)
    throw new MendlogError(
      'BAD_CONFIG',
      `records of ${partition} may be in ${join(node.dataDir, damaged)}, which was set aside as damaged: run mendlog salvage on it, and export the rest with --allow-incomplete`,
    );
  warnOfSetAsideStores(node);
  await writeAll(exportPartition(node.store, partition, { allowIncomplete, onProgress }));
}
