/** The losses of data that await an operator, each stated once however many nodes report it. */
import type { Responses } from './api.ts';
import { counted, few, number } from './format-numbers-and-times.ts';

type Health = Responses['cluster']['health'];
export type Loss = NonNullable<Health['losses']>[number];

export interface LossReport
  extends Pick<
    Loss,
    'summary' | 'advice' | 'partitions' | 'hasMorePartitions' | 'isExact' | 'setAside' | 'missingFiles'
  > {
  /**
   * The ID by which the loss is acknowledged. Absent for nodes of earlier releases, whose losses cannot be
   * acknowledged.
   */
  readonly id?: string;
}

const UNKNOWN_EXTENT = { partitions: [], hasMorePartitions: true, isExact: false, setAside: [] };

/**
 * Lists the data losses in a health report. Nodes of earlier releases send only `lostRecords` and `lostStores`. Current
 * nodes repeat their `losses` in those fields, so the fields are read only for nodes that no loss names.
 */
export function lossesOf({ losses = [], nodes }: Health): LossReport[] {
  const earlier = nodes.filter(({ id }) => !losses.some((loss) => loss.nodes.includes(id)));
  const isCounted = losses.some(({ cause }) => cause === 'corrupt records');
  return [...losses, ...lostRecordsOf(earlier, isCounted), ...lostStoresOf(earlier)];
}

/**
 * Merges the nodes' `lostRecords` into at most one report. With `isCounted` it omits the count, because another report
 * has one, probably of the same records.
 */
function lostRecordsOf(nodes: Health['nodes'], isCounted: boolean): LossReport[] {
  const reports = nodes.flatMap(({ id, lostRecords }) => (lostRecords ? { id, ...lostRecords } : []));
  if (reports.length === 0) return [];
  const first = reports.flatMap((report) => report.first);
  const versions = new Set(first.map(({ partitionId, version }) => `${partitionId} ${version}`));
  const names = new Set(first.map(({ partitionId }) => partitionId));
  const most = Math.max(versions.size, ...reports.map(({ count }) => count));
  const records = isCounted ? 'the corrupt records' : `at least ${counted(most, 'corrupt record')}`;
  return [
    {
      ...UNKNOWN_EXTENT,
      summary: `There is no intact copy of ${records} on ${few(reports.map(({ id }) => id))}, starting with ${[...versions].slice(0, 10).join(', ')}.`,
      advice: 'Restore the partition from a backup under a new name, and write its unreadable keys again.',
      partitions: [...names].map((partitionId) => ({ partitionId, records: 0, fromId: null, toId: null })),
      hasMorePartitions: reports.some((report) => report.count > report.first.length),
    },
  ];
}

function lostStoresOf(nodes: Health['nodes']): LossReport[] {
  const setAside = nodes.flatMap(({ id, lostStores = [] }) => lostStores.map((path) => ({ node: id, path })));
  if (setAside.length === 0) return [];
  return [
    {
      ...UNKNOWN_EXTENT,
      summary: `No replica has the records of ${counted(setAside.length, 'damaged store')}: ${few(setAside.map(({ node, path }) => `${path} on ${node}`))}.`,
      advice:
        'Get them out with mendlog salvage, or restore them from a backup under new names. Then remove what was set aside.',
      setAside,
    },
  ];
}

/** Returns the label to show instead of "equal" for a partition that has or may have lost data, otherwise undefined. */
export function lossIn(losses: readonly LossReport[], name: string): string | undefined {
  const ranges = losses.flatMap(({ partitions }) => partitions.filter((one) => one.partitionId === name));
  if (ranges.some(({ records }) => records > 0)) return 'has lost data';
  const isPossible = ranges.length > 0 || losses.some(({ hasMorePartitions }) => hasMorePartitions);
  return isPossible ? 'may have lost data' : undefined;
}

export function describeIds({ fromId, toId }: Loss['partitions'][number]): string {
  if (fromId === null) return toId === null ? 'unknown' : `up to ${number(toId)}`;
  return toId === null ? `from ${number(fromId)}` : `${number(fromId)}–${number(toId)}`;
}
