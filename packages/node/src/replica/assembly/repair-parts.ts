/** The second stage of a replica's startup: everything that finds and repairs differences in the background. */

import type { FingerprintSource } from '@mendlog/core';
import { tasksOf } from '@mendlog/transport/tasks';
import { AntiEntropy } from '../../repair/anti-entropy/anti-entropy.ts';
import { ChangedPartitions } from '../../repair/anti-entropy/changed-partitions.ts';
import { CorruptionRepair } from '../../repair/anti-entropy/corruption-repair.ts';
import { DivergenceDetector } from '../../repair/anti-entropy/divergence-detector.ts';
import { PartitionDifferences } from '../../repair/anti-entropy/partition-differences.ts';
import { PurgeAdoption } from '../../repair/anti-entropy/purge-adoption.ts';
import { RepairPause } from '../../repair/anti-entropy/repair-pause.ts';
import { TombstonePurger } from '../../repair/anti-entropy/tombstone-purger.ts';
import { WatermarkSync } from '../../repair/anti-entropy/watermark-sync.ts';
import type { HealingPacer } from '../../repair/copying/healing-pacer.ts';
import { RecordCopier } from '../../repair/copying/record-copier.ts';
import { hintDelivery } from '../../repair/hints/hint-delivery.ts';
import { HintRedirect } from '../../repair/hints/hint-redirect.ts';
import { HintedHandoff } from '../../repair/hints/hinted-handoff.ts';
import { recordCorruptHint } from '../../repair/loss/corrupt-hint.ts';
import { followPeerLosses } from '../../repair/loss/follow-peer-losses.ts';
import { LossRecorder } from '../../repair/loss/loss-recorder.ts';
import { MerkleService } from '../../repair/merkle-view/merkle-service.ts';
import { MerkleTrees } from '../../repair/merkle-view/merkle-trees.ts';
import { Scrubber } from '../../repair/scrubber.ts';
import { DeepScans } from '../../repair/verification/local-scans.ts';
import { ReportExchange } from '../../repair/verification/report-exchange.ts';
import { VerifiedTimes } from '../../repair/verification/verified-times.ts';
import { Verifier } from '../../repair/verification/verifier.ts';
import type { ClusterParts } from './cluster-parts.ts';
import type { ReplicationContext } from './config.ts';

export interface RepairParts {
  readonly copier: RecordCopier;
  /** Is told of the clients' reads and writes, to which healing yields. */
  readonly pacer: HealingPacer;
  /** The partition fingerprints that the divergence detector compares. Undefined if this node does not run it. */
  readonly fingerprints: FingerprintSource | undefined;
  readonly detector: DivergenceDetector | undefined;
  readonly changedPartitions: ChangedPartitions;
  readonly differences: PartitionDifferences;
  readonly watermarkSync: WatermarkSync;
  readonly corruptRecords: CorruptionRepair;
  readonly losses: LossRecorder;
  readonly deepScans: DeepScans;
  readonly purges: PurgeAdoption;
  readonly purger: TombstonePurger;
  readonly antiEntropy: AntiEntropy;
  readonly repairPause: RepairPause;
  readonly hints: HintedHandoff;
  readonly scrubber: Scrubber;
  readonly verifiedTimes: VerifiedTimes;
  readonly reportExchange: ReportExchange;
  readonly verifier: Verifier;
  readonly trees: MerkleTrees;
  readonly merkle: MerkleService;
  closeRepair(): Promise<void>;
}

export function startRepairParts(parts: ReplicationContext & ClusterParts): RepairParts {
  const { runtime, metrics, recorder, settings, store, lineage, holdsFile } = parts;
  const { peers, catalog, clocks, recovery, survey } = parts;
  const { integrity, changeTracking } = store;
  let isClosed = false;
  const copier = new RecordCopier({ ...parts, ...settings.healing, isClosed: () => isClosed });
  peers.onHeartbeat((_, { healingRate }) => healingRate && copier.intake.rate.adopt(healingRate));
  const changedPartitions = new ChangedPartitions(store, () => changeTracking.takeChanged());
  const differences = new PartitionDifferences({ ...parts, changedPartitions });
  const watermarkSync = new WatermarkSync({ ...parts, differences });
  const corruptRecords: CorruptionRepair = new CorruptionRepair({
    ...parts,
    rate: copier.intake.rate,
    checkSuspects: () => scrubber.checkSuspects(),
    onPass: () => losses.update(),
  });
  const losses = new LossRecorder({ ...parts, corruptRecords });
  parts.lineageChecks.witness = losses;
  followPeerLosses(parts, losses);
  const purges = new PurgeAdoption({
    ...parts,
    copier,
    corruptRecords,
    recoveryOrigins: () => lineage.recoveryOrigins,
  });
  const antiEntropy: AntiEntropy = new AntiEntropy({
    ...parts,
    copier,
    purges,
    corruptRecords,
    differences,
    intervalMs: settings.reconciliation.intervalMs,
    hasLeftovers: () => parts.storedMembership.sweptTo < peers.view.current.base,
    isVerified: (nodeId) => detector?.isVerified(nodeId) ?? false,
    isKnown: async (partition) => catalog.exists(partition) || (await survey.isKnown(partition)),
    sessionBegins: () => recovery.sessionBegins(),
    brings: (partition, nodeId) => recovery.willFetch(partition, nodeId),
  });
  recovery.repairWith((partition, nodes) => antiEntropy.queue(partition, 'new-store', { nodes }));
  const hints = new HintedHandoff({
    ...parts,
    copier,
    policy: settings.hints,
    redirect: new HintRedirect(parts),
    give: hintDelivery(peers, copier),
    nowMs: () => clocks.ownTrustedMs(),
    requestRepair: (target, partitions) => antiEntropy.repairSoon(partitions, 'hint-lost', { target }),
    onCorruptRecords: (hint) => recordCorruptHint({ ...parts, losses }, hint),
    onUnreadable: () => tasksOf(runtime).watch('scheduled-comparison', antiEntropy.compareAll()),
  });
  parts.peers.fitness.hasHintsFor = (nodeId) => hints.counts.pendingFor(nodeId) > 0;
  const fingerprints = settings.reconciliation.intervalMs === 0 ? undefined : changeTracking.fingerprints;
  const detector =
    fingerprints &&
    new DivergenceDetector({
      ...parts,
      fingerprints,
      changedPartitions,
      differences,
      status: () => ({ votes: recovery.isInSync, hintsFor: hints.counts.targets, hasFingerprints: true }),
      // In the joint phase of a membership change, new replicas are expected to differ, and copy records by themselves.
      isPaused: () => antiEntropy.isPaused || peers.view.isJoint,
      repair(partition, differing) {
        recorder?.differenceFound(partition, differing);
        return antiEntropy.diverged(partition, differing);
      },
    });
  const purger = new TombstonePurger({
    ...parts,
    purges,
    changedPartitions,
    intervalMs: settings.tombstones.purgeIntervalMs,
    compare: async (partition, nodeId) => void (await antiEntropy.compareNow(partition, nodeId)),
    ended: (outcome) => metrics.purgeEnded(outcome),
  });
  const scrubber = new Scrubber({ ...parts, ...settings.scrub, store: integrity });
  const verifiedTimes = new VerifiedTimes({ ...parts, changedPartitions });
  const reportExchange = new ReportExchange({ ...parts, verifiedTimes, detector, scrubber, losses });
  const verifier = new Verifier({ ...parts, reportExchange });
  const trees = new MerkleTrees({ ...parts, options: settings.merkle });
  const merkle = new MerkleService({ ...parts, trees, exists: (partition) => catalog.exists(partition) });
  const closeRepair = async (): Promise<void> => {
    isClosed = true;
    scrubber.close();
    losses.close();
    await Promise.all([purger.close(), purges.settled(), detector?.close(), differences.close()]);
    await Promise.all([hints.close(), antiEntropy.close(), corruptRecords.close(), holdsFile?.close()]);
  };
  return {
    copier,
    pacer: copier.intake.pacer,
    fingerprints,
    detector,
    changedPartitions,
    differences,
    watermarkSync,
    corruptRecords,
    losses,
    deepScans: new DeepScans({ ...parts, scrubber, corruptRecords }),
    purges,
    purger,
    antiEntropy,
    repairPause: new RepairPause({ ...parts, antiEntropy }),
    hints,
    scrubber,
    verifiedTimes,
    reportExchange,
    verifier,
    trees,
    merkle,
    closeRepair,
  };
}
