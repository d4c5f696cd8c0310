/**
 * `mendlog wipe`: removes the bytes of erased, deleted, overwritten, trimmed and dropped values from all nodes' disks.
 */

import type { Client, WipeStatus } from '@mendlog/client';
import { type ClusterOptions, connectCluster } from '../connection/connect-cluster.ts';
import { Progress } from '../terminal/progress.ts';
import { say } from '../terminal/standard-error.ts';
import { printResult } from '../terminal/table.ts';

export interface WipeCommandOptions extends ClusterOptions {
  readonly wait?: number;
}

export const UNREACHED_COPIES =
  'Older backups, exports, mirrors, snapshots and the disks of removed nodes keep their bytes.';

export async function runWipe(options: WipeCommandOptions, signal: AbortSignal): Promise<void> {
  await using cluster = await connectCluster(options, signal);
  const status = await wipeWithProgress(cluster.client, options, signal);
  printResult(status, 'No node holds a value that was removed before the wipe began.', options);
  say(`${UNREACHED_COPIES} So do the dead letters of records that were not erased.`);
}

/** Runs a wipe, and prints each wiped node and each reason for waiting once. Rejects unless the wipe completes. */
export async function wipeWithProgress(
  client: Client,
  { wait: waitMs }: WipeCommandOptions,
  signal: AbortSignal,
): Promise<WipeStatus> {
  using bar = new Progress('nodes');
  const printed = new Set<string>();
  const onProgress = ({ nodes, obstacles: [obstacle], next }: WipeStatus): void => {
    const lines = nodes.flatMap(({ node, state }) => (state === 'wiped' ? `${node} is wiped.` : []));
    if (obstacle !== undefined && next !== undefined) lines.push(`The wipe is waiting: ${obstacle}.`);
    for (const line of lines.filter((one) => !printed.has(one))) {
      printed.add(line);
      bar.clear();
      say(line);
    }
    for (const { node, progress } of nodes)
      if (progress !== undefined) bar.showText(`wiping ${node}: ${progress.step}, ${progress.left} left`);
  };
  return await client.cluster.wipe({ waitMs, onProgress, signal });
}
