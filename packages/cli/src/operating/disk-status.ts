/** The disk part of `mendlog status`: the free space of each node, and the size of each partition. */
import type { Disks } from '@mendlog/node';
import type { ClusterOptions } from '../connection/connect-cluster.ts';
import { restCall } from '../connection/rest-call.ts';
import { type Columns, printRows, sizeCell } from '../terminal/table.ts';

const NODE_COLUMNS: Columns<Disks['nodes'][number]> = {
  node: ({ node }) => node,
  'free disk': ({ diskFreeBytes }) => sizeCell(diskFreeBytes),
  'disk size': ({ diskTotalBytes }) => sizeCell(diskTotalBytes),
  'days left': ({ diskDaysLeft }) => diskDaysLeft?.toFixed(1) ?? '-',
};

const PARTITION_COLUMNS: Columns<Disks['partitions'][number]> = {
  partition: ({ partitionId }) => partitionId,
  'on disk': ({ storedBytes }) => sizeCell(storedBytes),
};

export async function printDisks(
  url: string,
  {
    partitionsMax = Number.POSITIVE_INFINITY,
    ...options
  }: ClusterOptions & { readonly partitionsMax?: number },
  signal: AbortSignal,
): Promise<void> {
  const pageAfter = (cursor: string): Promise<Disks> =>
    restCall(`${url}/api/disks?limit=1000&cursor=${cursor}`, { signal });
  let page = await pageAfter('');
  const { nodes, partitions } = page;
  while (page.next !== undefined) {
    page = await pageAfter(page.next);
    partitions.push(...page.partitions);
  }
  printRows(nodes, NODE_COLUMNS, options);
  if (partitions.length === 0) return;
  if (options.json !== true) process.stdout.write('\n');
  printRows(
    partitions.sort((a, b) => b.storedBytes - a.storedBytes).slice(0, partitionsMax),
    PARTITION_COLUMNS,
    options,
  );
  if (partitions.length > partitionsMax)
    process.stdout.write(`and ${partitions.length - partitionsMax} more: see mendlog status --disk\n`);
}
