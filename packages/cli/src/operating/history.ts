/** `mendlog history`: lists what went wrong in the cluster, and what repaired it. */

import type { HealingEntry, HealingIncident } from '@mendlog/node';
import { type ClusterOptions, connectCluster } from '../connection/connect-cluster.ts';
import { say } from '../terminal/standard-error.ts';
import { type Columns, printRows, sizeCell } from '../terminal/table.ts';
import { safeText } from '../terminal/terminal-text.ts';

interface HistoryOptions extends ClusterOptions {
  readonly since?: number;
  readonly limit: number;
  readonly entries?: boolean;
}

const INCIDENT_COLUMNS: Columns<HealingIncident> = {
  started: ({ startedAt }) => startedAt.replace(/\.\d+Z$/, 'Z'),
  status: ({ status }) => status,
  incident: ({ summary }) => summary,
};

const ENTRY_COLUMNS: Columns<HealingEntry> = {
  started: ({ startMs }) => new Date(startMs).toISOString(),
  event: ({ kind, reason }) => (reason === undefined ? kind : `${kind} (${reason})`),
  node: ({ node }) => node,
  observer: ({ observer }) => observer,
  ms: ({ durationMs }) => durationMs,
  records: ({ records }) => records,
  size: ({ bytes }) => sizeCell(bytes),
  partitions: ({ partitions, hasMorePartitions }) =>
    partitions.map(({ partitionId }) => partitionId).join() + (hasMorePartitions ? ',…' : ''),
};

export async function runHistory(
  partition: string | undefined,
  options: HistoryOptions,
  signal: AbortSignal,
): Promise<void> {
  await using running = await connectCluster(options, signal);
  const { since, limit } = options;
  const { incidents, hasMore, warnings } = await running.client.cluster.history({
    partition,
    since,
    limit,
    signal,
  });
  const notes = [...warnings];
  if (incidents.length === 0) {
    // Call proof() only to reject a misspelt partition name: it needs no quorum and no permission to read.
    if (partition !== undefined) await running.client.cluster.proof({ partition, signal });
    notes.push('No incidents were found.');
  } else if (options.entries)
    printRows(
      incidents.flatMap(({ entries }) => entries),
      ENTRY_COLUMNS,
      options,
    );
  else printRows(incidents, INCIDENT_COLUMNS, options);
  if (hasMore) notes.push('There are older incidents: raise --limit to see them.');
  for (const note of notes) say(safeText(note));
}
