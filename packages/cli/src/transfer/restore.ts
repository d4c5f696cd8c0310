/** `mendlog restore`: restores a backup into a new data directory. */
import { restoreBackup } from '@mendlog/transfer/offline';
import { bytesInWords, percentOf } from '../terminal/format-numbers.ts';
import { MessagePrinter } from '../terminal/message-printer.ts';
import { summaryOf } from './backup.ts';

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
    onProgress: ({ bytes, bytesInAll }) =>
      printer.progress(`hashing ${bytesInWords(bytesInAll)}: ${percentOf(bytes, bytesInAll)}`),
  });
  printer.clear();
  process.stdout.write(`${to} is a data folder of ${nodeId}, from the backup of ${summaryOf(manifest)}\n`);
}
