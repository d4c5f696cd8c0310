/** `mendlog verify-backup`: reads and verifies a whole backup without modifying it. */
import { loadKernel } from '@mendlog/merkle';
import { secretOfFolder } from '@mendlog/storage';
import { type VerifyProgress, verifyBackup } from '@mendlog/transfer/offline';
import { readConfig } from '../common/config.ts';
import { readSecretsOfData } from '../common/secret.ts';
import { bytesInWords, percentOf } from '../terminal/format-numbers.ts';
import { MessagePrinter } from '../terminal/message-printer.ts';
import { summaryOf } from './backup.ts';

export interface VerifyBackupOptions {
  readonly secretFile?: string;
  readonly config?: string;
}

export async function runVerifyBackup(
  folder: string,
  options: VerifyBackupOptions,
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

function progressInWords(progress: VerifyProgress): string {
  switch (progress.step) {
    case 'hashing': {
      const { bytes, bytesInAll } = progress;
      return `hashing ${bytesInWords(bytesInAll)}: ${percentOf(bytes, bytesInAll)}`;
    }
    case 'copying':
      return `copying ${progress.path}`;
    case 'reading':
      return `reading: ${progress.records} of ${progress.recordsInAll} records`;
  }
}
