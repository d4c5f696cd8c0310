/** `mendlog restore`: restores a backup into a new data directory. */
import { restoreBackup } from '@mendlog/node/backup';
import { bytesInWords, percentOf } from '../terminal/format-numbers.js';
import { MessagePrinter } from '../terminal/message-printer.js';
import { summaryOf } from './backup.js';

export interface RestoreCommandOptions {
  readonly to: string;
  readonly id?: string;
}

export async function runRestore(
  from: string,
  { to, id }: RestoreCommandOptions,
  signal: AbortSignal,
): Promise<number> {
  const printer = new MessagePrinter(process.stderr);
  const { nodeId, manifest, warnings } = await restoreBackup({
    from,
    to,
    nodeId: id,
    signal,
    onProgress: ({ bytes, bytesInAll }) =>
      printer.progress(`hashing ${bytesInWords(bytesInAll)}: ${percentOf(bytes, bytesInAll)}`),
  });
  printer.clear();
  process.stdout.write(`${to} is a data folder of ${nodeId}, from the backup of ${summaryOf(manifest)}\n`);
  for (const warning of warnings) process.stderr.write(`warning: ${warning}\n`);
  return 0;
}
