/** `mendlog losses`: lists and acknowledges losses of data. */

import type { Loss, Losses } from '@mendlog/node';
import { type ClusterOptions, connectCluster } from '../connection/connect-cluster.ts';
import { counted } from '../terminal/format-numbers.ts';
import { say } from '../terminal/standard-error.ts';
import { printResult, printRows } from '../terminal/table.ts';
import { safeText } from '../terminal/terminal-text.ts';

export async function runLosses(
  options: ClusterOptions & { readonly all?: boolean },
  signal: AbortSignal,
): Promise<void> {
  await using running = await connectCluster(options, signal);
  const { losses: all, missing } = await running.client.cluster.losses({ signal });
  const losses = all.filter(({ status }) => options.all || status === 'lost' || status === 'recovering');
  if (losses.length === 0) say(`No ${options.all ? '' : 'unacknowledged '}losses were found.`);
  else if (options.json) printRows(losses, {}, options);
  else process.stdout.write(losses.map(detailsOf).join('\n'));
  for (const { node, reason } of missing)
    say(`${node} could not be asked (${reason}), and may know of more.`);
}

export async function runAcknowledge(
  id: string,
  options: ClusterOptions,
  signal: AbortSignal,
): Promise<void> {
  await using running = await connectCluster(options, signal);
  const result = await running.client.cluster.acknowledgeLoss(id, { signal });
  printResult(result, safeText(result.loss.summary), options);
  for (const { node, reason } of result.missing)
    say(`${node} could not be asked (${reason}). If it has the same corrupt records, it will report them.`);
}

/** Prints the summary and advice of each data loss on stderr, for the commands that report on the cluster. */
export function warnOfLosses({ losses = [] }: { readonly losses?: Losses['losses'] | undefined }): void {
  for (const { summary, advice } of losses) say(`${safeText(summary)}\n${safeText(advice)}`);
}

function detailsOf(loss: Loss): string {
  const { id, status, foundAt, summary, advice, partitions, isExact, setAside, missingFiles = [] } = loss;
  const lines = [
    `${id}: ${status}, found ${foundAt.replace(/\.\d+Z$/, 'Z')}`,
    summary,
    ...partitions.map(({ partitionId, records, fromId, toId }) => {
      const count =
        records === 0
          ? 'an unknown number of records'
          : `${isExact ? '' : 'at least '}${counted(records, 'record')}`;
      const ids = fromId === null ? '' : `, with IDs from ${fromId}${toId === null ? ' on' : ` to ${toId}`}`;
      return `  ${partitionId}: ${count}${ids}`;
    }),
    ...missingFiles.map(({ node, path }) => `  missing or truncated on ${node}: ${path}`),
    ...setAside.map(({ node, path }) => `  set aside on ${node}: ${path}`),
    advice,
  ];
  return lines.flatMap((line) => (line ? `${safeText(line)}\n` : [])).join('');
}
