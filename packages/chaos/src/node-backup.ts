/** The one backup that each node keeps beside its data directory. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';

export function backupOf(dataDir: string): string {
  return `${dataDir}-backup`;
}

export function hasBackup(dataDir: string): boolean {
  return existsSync(join(backupOf(dataDir), 'manifest.json'));
}
