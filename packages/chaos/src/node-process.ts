/**
 * A node as a process: `node-process.js OPTIONS`, the options of createNode as JSON. It says where it listens, or why
 * it does not, and ends when its parent asks it to or is gone.
 */

import { rmSync } from 'node:fs';
import { toMendlogError } from '@mendlog/core';
import { createNode, type NodeOptions } from '@mendlog/node';
import { backupOf, hasBackup } from './node-backup.js';

/** What it says, once. */
export type NodeAnswer = { readonly url: string } | { readonly failure: string };

const answer = (message: NodeAnswer) => void process.send?.(message);
const options: NodeOptions = JSON.parse(process.argv[2] ?? '{}');
const stopped = new Promise<void>((resolve) => {
  process.once('SIGTERM', resolve);
  process.once('disconnect', resolve);
});

try {
  await using node = await createNode(options);
  answer({ url: node.url });
  const { dataDir = '' } = options;
  if (!hasBackup(dataDir)) {
    rmSync(backupOf(dataDir), { recursive: true, force: true });
    // A disk fault may prevent it; then the next start tries again.
    await node.backup(backupOf(dataDir)).catch(() => undefined);
  }
  await stopped;
} catch (thrown) {
  answer({ failure: toMendlogError(thrown).message });
  process.exitCode = 1;
}
if (process.connected) process.disconnect();
