/** `log/next` is where a migration writes the new log. */

import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';

export function nextLogOf(dataDir: string): string {
  return join(dataDir, 'log', 'next');
}

export function discardNextLog(dataDir: string): void {
  if (existsSync(nextLogOf(dataDir))) rmSync(nextLogOf(dataDir), { recursive: true });
}
