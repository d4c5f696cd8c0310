/** The checks at the end of a run: of the disks, and of the histories that the clients have recorded. */

import { compareVersions, decodeFrame, formatVersion } from '@mendlog/core';
import { checkExactlyOnce } from '../checkers/appends.ts';
import { checkHistory } from '../checkers/check-history.ts';
import { describeReport } from '../checkers/describe-report.ts';
import { checkUniqueVersions } from '../checkers/versions.ts';
import type { History } from '../history/history.ts';
import type { FinalRead, Operation } from '../history/history-line.ts';
import { kindOfPartition, type PartitionKind } from '../scenario.ts';
import { differenceOfStores } from '../storage/compare-stores.ts';
import type { WorkloadContext } from '../workloads/workload.ts';
import type { World } from '../world/world.ts';
import { checkKeysKept } from './final-state.ts';
import type { RecordLedger } from './record-ledger.ts';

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

/**
 * Checks I27: a put that its client has abandoned never overwrites that client's next acknowledged write of the key.
 * Linearizability alone would allow it, since a write with an unknown outcome may take effect at any later time.
 */
function checkAbandonedWrites(world: World, ledger: RecordLedger, operations: readonly Operation[]): void {
  for (const put of operations) {
    if (put.op !== 'put' || put.outcome !== 'unknown') continue;
    const { partition, key, value } = put;
    // Values are unique, so a value identifies its write.
    const stored = ledger
      .all(partition)
      .find(({ frame }) => Buffer.from(decodeFrame(frame).value).toString() === value);
    if (stored === undefined) continue;
    world.count('abandoned put stored');
    for (const { version } of operations.filter((other) => isLaterWrite(other, put)))
      if (version !== null && compareVersions(stored.version, version) > 0)
        world.violated(
          'I27',
          `the abandoned put of ${key}=${value} is ${stored.name}, and its client then wrote ${formatVersion(version)}`,
          partition,
        );
  }
}

function isLaterWrite(other: Operation, { client, partition, key, end }: Operation): boolean {
  const isSameKey = other.partition === partition && other.key === key;
  return isSameKey && other.op !== 'get' && other.client === client && end !== null && other.start > end;
}
