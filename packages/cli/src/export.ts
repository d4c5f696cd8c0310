/** `mendlog export`: writes a partition as JSON Lines to stdout or a file. */
import { exportPartition } from '@mendlog/node/backup';
import { counted } from './format-numbers.js';
import { Narrator } from './message-printer.js';
import { writingTo } from './output.js';
import { type FolderOptions, openStoppedNode } from './stopped-node.js';

export interface ExportCommandOptions extends FolderOptions {
  readonly partition: string;
  readonly to?: string;
}

export async function runExport(options: ExportCommandOptions, signal: AbortSignal): Promise<number> {
  const { partition, to } = options;
  await using node = openStoppedNode(options);
  const narrator = new Narrator(process.stderr);
  let records = 0;
  const lines = exportPartition(node.store, partition, {
    onProgress: (count) => {
      records = count;
      narrator.progress(`${counted(count, 'record')} of ${partition}`);
    },
  });
  await writingTo(to, signal, async (write) => {
    for await (const chunk of lines) {
      signal.throwIfAborted();
      await write(chunk);
    }
  });
  narrator.say(`${counted(records, 'record')} of ${partition} exported`);
  return 0;
}
