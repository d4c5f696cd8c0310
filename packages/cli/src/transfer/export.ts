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

type Lines = (
  onProgress: (records: number) => void,
  onWarning: (warning: string) => void,
) => AsyncIterable<string>;

export async function runExport(options: ExportCommandOptions, signal: AbortSignal): Promise<number> {
  const { partition, to = '-', allowIncomplete } = options;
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
  const [damaged] = damagedPlaces(node.dataDir);
  if (damaged !== undefined && !allowIncomplete)
    throw new MendlogError(
      'BAD_CONFIG',
      `records of ${partition} may be in ${join(node.dataDir, damaged)}, which was set aside as damaged: run mendlog salvage on it, and export the rest with --allow-incomplete`,
    );
  warnOfSetAsideStores(node);
  return await writeAll(
    (onProgress) => exportPartition(node.store, partition, { allowIncomplete, onProgress }),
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
