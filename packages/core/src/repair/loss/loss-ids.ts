/**
 * The IDs of losses, and the reports to which an ID refers.
 *
 * Each replica reports its corrupt records under an ID of its own, and peers keep no copy (loss-copies.ts). An operator
 * may be shown any of those IDs, and use it when its node is down or gone. So such an ID describes its loss: it ends in
 * the time at which the loss was found, and a checksum of the ID and one affected partition.
 */
import { score } from '../../cluster/replica-placement.ts';
import type { NodeLoss } from './loss-entry.ts';

const DESCRIBED_ID = /^(.+-([0-9a-z]+))-[0-9a-z]+$/;
/**
 * How much later than one replica another may report the same corrupt records. It finds them when the first asks it for
 * an intact copy.
 */
const LATER_MS_MAX = 60_000;

/** Extends a unique ID to that of a loss of corrupt records. */
export function corruptionId(unique: string, foundMs: number, partition: string): string {
  return withChecksum(`${unique}-${Math.floor(foundMs / 1000).toString(36)}`, partition);
}

/** Whether a report is another replica's report of the corrupt records that have this ID. */
export function isDescribedBy(id: string, report: NodeLoss): boolean {
  const [, start, seconds = ''] = DESCRIBED_ID.exec(id) ?? [];
  if (start === undefined || report.cause !== 'corrupt records') return false;
  const foundMs = 1000 * Number.parseInt(seconds, 36);
  return (
    report.foundMs <= foundMs + LATER_MS_MAX &&
    (report.closedMs ?? foundMs) >= foundMs &&
    report.partitions.some(({ partitionId }) => withChecksum(start, partitionId) === id)
  );
}

/**
 * Whether a report of corrupt records was left open when the others of its loss were closed, as happens while its node
 * is down.
 */
export function isLeftOver(report: NodeLoss, closed: readonly NodeLoss[]): boolean {
  const earlier = closed.filter(
    ({ cause, closedMs = 0 }) => cause === report.cause && closedMs >= report.foundMs,
  );
  const names = new Set(
    earlier.flatMap(({ partitions }) => partitions.map(({ partitionId }) => partitionId)),
  );
  return (
    report.cause === 'corrupt records' &&
    report.status === 'lost' &&
    earlier.length > 0 &&
    report.partitions.every(({ partitionId }) => names.has(partitionId))
  );
}

function withChecksum(start: string, partition: string): string {
  return `${start}-${(score(partition, start) >>> 7).toString(36)}`;
}
