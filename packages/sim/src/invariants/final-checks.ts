/** The checks at the end of a run: of the disks, and of the histories that the clients have recorded. */
import { checkExactlyOnce } from '../checkers/appends.ts';
import { checkHistory } from '../checkers/check-history.ts';
import { describeReport } from '../checkers/describe-report.ts';
import { checkUniqueVersions } from '../checkers/versions.ts';
import type { History } from '../history/history.ts';
import type { FinalRead } from '../history/history-line.ts';
import { kindOfPartition, type PartitionKind } from '../scenario.ts';
import { differenceOfStores } from '../storage/compare-stores.ts';
import type { WorkloadContext } from '../workloads/workload.ts';
import { checkAbandonedWrites } from './abandoned-writes.ts';
import { checkKeysKept } from './final-state.ts';

export function checkDisks({ cluster, monitors, recorder }: WorkloadContext): void {
  for (const { id, blockStore, disk } of cluster.members) {
    const difference =
      blockStore && differenceOfStores(blockStore, disk.flushed, { mayBeCorrupt: disk.hasFlippedBits });
    if (difference !== undefined) cluster.world.violated('I22', `${id}: ${difference}`);
  }
  monitors.catalog.checkEnd();
  monitors.retention.checkEnd();
  monitors.rules.checkEnd();
  checkKeysKept(cluster, recorder.histories.strict.history());
}

export function checkHistories(
  { cluster: { world }, monitors, recorder: { histories, scans } }: WorkloadContext,
  finals: readonly FinalRead[],
): void {
  const historyOf = (kind: PartitionKind): History => {
    const own = finals.filter(({ partition }) => kindOfPartition(partition) === kind);
    return { ...histories[kind].history(), finals: new Map(own.map((final) => [final.partition, final])) };
  };
  for (const collector of Object.values(histories))
    checkAbandonedWrites(world, monitors.ledger, collector.history().operations);
  for (const monitor of monitors.serial.values()) monitor.checkEnd();
  const loose = historyOf('loose');
  const trimmed = historyOf('trimmed');
  const serial = trimmed.operations.filter(({ partition }) => monitors.serial.has(partition));
  const reports = [
    ...checkHistory(historyOf('strict')),
    ...scans.reports(),
    checkExactlyOnce(loose),
    checkUniqueVersions(loose),
    checkUniqueVersions(trimmed),
    // The clients of serial partitions leave out the reads that a trim explains.
    ...checkHistory({ ...trimmed, operations: serial }),
  ];
  for (const report of reports)
    for (const violation of report.violations) {
      const endMs = Math.max(0, ...violation.operations.map(({ end }) => end ?? 0)) / 1e6;
      const message = describeReport({ ...report, violations: [violation], violationCount: 1 }).join('\n');
      world.violated(report.invariant, message, violation.partition, endMs || world.scheduler.nowMs);
    }
}
