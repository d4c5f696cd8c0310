/** Combines the reports of all nodes, so that a loss which several replicas have seen is stated and counted once. */
import { isOpenLoss, type LostRange, type NodeLoss, recordsIn } from '@mendlog/core/repair';
import type { Loss } from '../../protocol/loss-messages.ts';
import { lossAdvice, lossSummary } from './loss-sentences.ts';

type ReportedLoss = NodeLoss & { readonly node: string };
type Group = [ReportedLoss, ...ReportedLoss[]];

const LOSS_PARTITIONS_MAX = 1000;
/** Losses of one cause that were closed within this time of each other count as one. */
const NEAR_MS = 10_000;

/** Groups the nodes' reports by the loss that they describe, oldest first. A loss has the ID of its last report. */
export function groupLosses(byNode: Iterable<readonly [string, readonly NodeLoss[] | undefined]>): Group[] {
  const all = [...byNode].flatMap(([reporter, losses = []]) => losses.map((loss) => ({ reporter, loss })));
  // Several nodes may hold the same report. Prefer a closed copy to an open one, then the original to a peer's copy.
  const rank = (loss: NodeLoss): number => (isOpenLoss(loss) ? 0 : 2) + (loss.node === undefined ? 1 : 0);
  const byId = new Map(
    all
      .sort((a, b) => rank(a.loss) - rank(b.loss))
      .map(({ reporter, loss }) => [loss.id, { ...loss, node: loss.node ?? reporter }]),
  );
  const reports = [...byId.values()];
  const groups: Group[] = [];
  for (const report of reports.sort((a, b) => a.foundMs - b.foundMs || (a.id < b.id ? -1 : 1))) {
    const group = groups.find(
      (one) => one.every((other) => other.node !== report.node) && isAlike(one[0], report),
    );
    if (group === undefined) groups.push([report]);
    else group.push(report);
  }
  return groups;
}

export function mergeLosses(byNode: Parameters<typeof groupLosses>[0]): Loss[] {
  return groupLosses(byNode).map(lossOfGroup);
}

export function unacknowledgedLosses(byNode: Parameters<typeof groupLosses>[0]): Loss[] {
  return mergeLosses(byNode).filter(({ status }) => status === 'lost');
}

export function lossOfGroup(group: Group): Loss {
  const [{ id, cause, status, foundMs, closedMs = null }] = group;
  const ranges = new Map<string, LostRange>();
  for (const range of group.flatMap(({ partitions }) => partitions)) {
    const known = ranges.get(range.partitionId) ?? range;
    ranges.set(range.partitionId, {
      partitionId: range.partitionId,
      // For missing writes, take the lowest count: a replica that was behind when it stopped still counted records that
      // have been removed since.
      records: (cause === 'corrupt records' ? Math.max : Math.min)(known.records, range.records),
      fromId: boundOf(Math.min, [known.fromId, range.fromId]),
      toId: boundOf(Math.max, [known.toId, range.toId]),
    });
  }
  // Drop the ID bounds of a partition that a node with an incomplete report does not list: that node may have had later
  // records than the others.
  for (const { partitions } of group.filter(({ hasMorePartitions }) => hasMorePartitions)) {
    const listed = new Set(partitions.map(({ partitionId }) => partitionId));
    for (const [name, range] of ranges)
      if (!listed.has(name)) ranges.set(name, { ...range, fromId: null, toId: null });
  }
  const missingFiles = group.flatMap(({ node, missingFiles = [] }) =>
    missingFiles.map((path) => ({ node, path })),
  );
  const widestTime = (widest: typeof Math.min, bound: 'fromMs' | 'toMs'): string | null => {
    const times = group.map((report) => report[bound]);
    return timeOf(boundOf(widest, times));
  };
  return described(
    withFirstPartitions({
      id: group.at(-1)?.id ?? id,
      cause,
      status,
      nodes: group.map(({ node }) => node).sort(),
      partitions: [...ranges.values()],
      hasMorePartitions: group.some(({ hasMorePartitions }) => hasMorePartitions),
      isExact: group.every(({ isExact }) => isExact),
      writtenFrom: widestTime(Math.min, 'fromMs'),
      writtenTo: widestTime(Math.max, 'toMs'),
      foundAt: new Date(foundMs).toISOString(),
      closedAt: timeOf(closedMs),
      setAside: group.flatMap(({ node, places }) => places.map((path) => ({ node, path }))),
      ...(missingFiles.length > 0 && { missingFiles }),
    }),
  );
}

/** Lists the partitions with the most lost records first, and no more than a response may have. */
export function withFirstPartitions<
  Report extends Pick<NodeLoss, 'partitions' | 'hasMorePartitions' | 'isExact'>,
>(loss: Report): Report {
  const sorted = loss.partitions.toSorted(
    (a, b) => b.records - a.records || (a.partitionId < b.partitionId ? -1 : 1),
  );
  const isCut = sorted.length > LOSS_PARTITIONS_MAX;
  return {
    ...loss,
    partitions: sorted.slice(0, LOSS_PARTITIONS_MAX),
    ...(isCut && { hasMorePartitions: true, isExact: false }),
  };
}

/**
 * Restricts a loss to the partitions for which `nameOf` returns a name, and renames them to it. Returns undefined if
 * the loss is known to affect only other partitions.
 */
export function lossWithin(loss: Loss, nameOf: (partition: string) => string | undefined): Loss | undefined {
  const partitions = loss.partitions.flatMap((range) => {
    const partitionId = nameOf(range.partitionId);
    return partitionId === undefined ? [] : { ...range, partitionId };
  });
  const isElsewhere = partitions.length === 0 && loss.partitions.length > 0 && !loss.hasMorePartitions;
  return isElsewhere ? undefined : described({ ...loss, partitions });
}

function described(loss: Omit<Loss, 'records' | 'summary' | 'advice'>): Loss {
  const facts = { ...loss, records: recordsIn(loss.partitions) };
  return { ...facts, summary: lossSummary(facts), advice: lossAdvice(facts) };
}

function isAlike(a: NodeLoss, b: NodeLoss): boolean {
  if (a.cause !== b.cause || a.status !== b.status) return false;
  return isOpenLoss(a) || Math.abs((a.closedMs ?? 0) - (b.closedMs ?? 0)) <= NEAR_MS;
}

/** The widest of the bounds, or null if any is unknown. */
function boundOf(widest: typeof Math.min, bounds: readonly (number | null)[]): number | null {
  return bounds.every((bound) => bound !== null) ? widest(...bounds) : null;
}

function timeOf(ms: number | null): string | null {
  return ms === null ? null : new Date(ms).toJSON();
}
