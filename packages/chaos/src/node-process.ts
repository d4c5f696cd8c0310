/**
 * Runs a node as a process: `node-process.ts OPTIONS`, with the options of createNode as JSON. Reports its
 * URL or startup error to the parent, and exits on SIGTERM or when the parent disconnects.
 */

import { rmSync } from 'node:fs';
import { toMendlogError } from '@mendlog/core';
import { createNode, type NodeOptions } from '@mendlog/node';
import { backupOf, hasBackup } from './node-backup.ts';

/** The only message sent to the parent. */
export type StartupMessage = { readonly url: string } | { readonly failure: string };

const report = (message: StartupMessage) => void process.send?.(message);
const options: NodeOptions = JSON.parse(process.argv[2] ?? '{}');
const stopped = new Promise<void>((resolve) => {
  process.once('SIGTERM', resolve);
  process.once('disconnect', resolve);
});

try {
  await using node = await createNode(options);
  report({ url: node.url });
  const { dataDir = '' } = options;
  if (!hasBackup(dataDir)) {
    rmSync(backupOf(dataDir), { recursive: true, force: true });
    // A disk fault may prevent it; then the next start tries again.
    await node.backup(backupOf(dataDir)).catch(() => undefined);
  }
  await stopped;
} catch (thrown) {
  report({ failure: toMendlogError(thrown).message });
  process.exitCode = 1;
}
if (process.connected) process.disconnect?.();
