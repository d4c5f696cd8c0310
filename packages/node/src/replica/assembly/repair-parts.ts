/** The second stage of a replica's startup: everything that finds and repairs differences in the background. */

import type { FingerprintSource, StoreIntegrity } from '@mendlog/core';
import { tasksOf } from '@mendlog/transport/tasks';
import { AntiEntropy } from '../../repair/anti-entropy/anti-entropy.js';
import { ChangedPartitions } from '../../repair/anti-entropy/changed-partitions.js';
import { CorruptionRepair } from '../../repair/anti-entropy/corruption-repair.js';
import { DivergenceDetector } from '../../repair/anti-entropy/divergence-detector.js';
import { PurgeAdoption } from '../../repair/anti-entropy/purge-adoption.js';
import { RepairPause } from '../../repair/anti-entropy/repair-pause.js';
import { SummaryFingerprints } from '../../repair/anti-entropy/summary-fingerprints.js';
import { TombstonePurger } from '../../repair/anti-entropy/tombstone-purger.js';
import { WatermarkSync } from '../../repair/anti-entropy/watermark-sync.js';
import { hintDelivery } from '../../repair/hints/hint-delivery.js';
import { HintRedirect } from '../../repair/hints/hint-redirect.js';
import { HintedHandoff } from '../../repair/hints/hinted-handoff.js';
import { recordCorruptHint } from '../../repair/loss/corrupt-hint.js';
import { followPeerLosses } from '../../repair/loss/follow-peer-losses.js';
import { LossRecorder } from '../../repair/loss/loss-recorder.js';
import { createMerkleService, type MerkleService } from '../../repair/merkle-view/merkle-service.js';
import { MerkleTrees } from '../../repair/merkle-view/merkle-trees.js';
import { DeepScans } from '../../repair/proof/deep-scans.js';
import { ProofExchange } from '../../repair/proof/proof-exchange.js';
import { ProofLedger } from '../../repair/proof/proof-ledger.js';
import { Verifier } from '../../repair/proof/verifier.js';
import { Scrubber } from '../../repair/scrubber.js';
import { Transfers } from '../../repair/transfer/transfers.js';
import type { ClusterParts } from './cluster-parts.js';
import type { ReplicationContext } from './config.js';

export interface RepairParts {
  readonly transfers: Transfers;
  readonly integrity: StoreIntegrity;
  /** The partition fingerprints that the divergence detector compares. Undefined if this node does not run it. */
  readonly fingerprints: FingerprintSource | undefined;
  readonly detector: DivergenceDetector | undefined;
  readonly ledger: ChangedPartitions;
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
  readonly proofs: ProofLedger;
  readonly proofExchange: ProofExchange;
  readonly verifier: Verifier;
  readonly trees: MerkleTrees;
  readonly merkle: MerkleService;
  closeRepair(): Promise<void>;
}

export function startRepairParts(parts: ReplicationContext & ClusterParts): RepairParts {
  const { store, peers, catalog, recovery, survey, clocks, lineage, metrics, settings } = parts;
  const { integrity, changeTracking } = store;
  let isClosed = false;
  const transfers = new Transfers({ ...parts, ...settings.healing, isClosed: () => isClosed });
  peers.onHeartbeat((_, { healingRate }) => healingRate && transfers.intake.rate.adopt(healingRate));
  const watermarkSync = new WatermarkSync(parts);
  const ledger = new ChangedPartitions(store, () => changeTracking.takeChanged());
  const corruptRecords: CorruptionRepair = new CorruptionRepair({
    ...parts,
    integrity,
    rate: transfers.intake.rate,
    checkSuspects: () => scrubber.checkSuspects(),
    onPass: () => losses.update(),
  });
  const losses = new LossRecorder({ ...parts, corruptRecords });
  if (parts.historyChecks !== undefined) parts.historyChecks.witness = losses;
  followPeerLosses(parts, losses);
  const purges = new PurgeAdoption({
    ...parts,
    transfers,
    corruptRecords,
    recoveryOrigins: () => lineage?.recoveryOrigins ?? [],
  });
  const antiEntropy: AntiEntropy = new AntiEntropy({
    ...parts,
    transfers,
    purges,
    corruptRecords,
    intervalMs: settings.reconciliation.intervalMs,
    hasLeftovers: () => parts.membershipLedger.sweptTo < peers.view.current.base,
    isVerified: (nodeId) => detector?.isVerified(nodeId) ?? false,
    isKnown: async (partition) => catalog.exists(partition) || (await survey.isKnown(partition)),
    sessionBegins: () => recovery.sessionBegins(),
    brings: (partition, nodeId) => recovery.willFetch(partition, nodeId),
  });
  recovery.repairWith((partition, nodes) => antiEntropy.queue(partition, 'new-store', { nodes }));
  const hints = new HintedHandoff({
    ...parts,
    transfers,
    policy: settings.hints,
    redirect: new HintRedirect(parts),
    give: hintDelivery(peers, transfers),
    nowMs: () => clocks.ownTrustedMs(),
    requestRepair: (target, partitions) => antiEntropy.repairSoon(partitions, 'hint-lost', { target }),
    onCorruptRecords: (hint) => recordCorruptHint({ ...parts, losses }, hint),
    onUnreadable: () => tasksOf(parts.runtime).watch('scheduled-comparison', antiEntropy.compareAll()),
  });
  parts.peers.conditions.hasHintsFor = (nodeId) => hints.hasPendingFor(nodeId);
  const fingerprints =
    settings.reconciliation.intervalMs === 0 || !store.supports.changeTracking
      ? undefined
      : (changeTracking.fingerprints ?? new SummaryFingerprints(store));
  const detector =
    fingerprints &&
    new DivergenceDetector({
      ...parts,
      fingerprints,
      ledger,
      status: () => ({ votes: recovery.greeting.votes, hintsFor: hints.targets, hasFingerprints: true }),
      // In the joint phase of a membership change, new replicas are expected to differ, and copy records by themselves.
      isPaused: () => antiEntropy.isPaused || peers.view.isJoint,
      repair(partition, differing) {
        parts.recorder?.differenceFound(partition, differing);
        return antiEntropy.diverged(partition, differing);
      },
    });
  const purger = new TombstonePurger({
    ...parts,
    purges,
    intervalMs: settings.tombstones.purgeIntervalMs,
    compare: async (partition, nodeId) => void (await antiEntropy.compareNow(partition, nodeId)),
    ended: (outcome) => metrics.purgeEnded(outcome),
  });
  const scrubber = new Scrubber({
    ...parts,
    ...settings.scrub,
    store: integrity,
  });
  const proofs = new ProofLedger({ ...parts, ledger });
  const proofExchange = new ProofExchange({ ...parts, proofs, detector, scrubber, losses });
  const verifier = new Verifier({ ...parts, proofExchange });
  const trees = new MerkleTrees({ ...parts, options: settings.merkle });
  const merkle = createMerkleService({ ...parts, trees, exists: (partition) => catalog.exists(partition) });
  const closeRepair = async (): Promise<void> => {
    isClosed = true;
    scrubber.close();
    losses.close();
    if (fingerprints instanceof SummaryFingerprints) fingerprints.close();
    await Promise.all([purger.close(), purges.settled(), detector?.close()]);
    await Promise.all([hints.close(), antiEntropy.close(), corruptRecords.close(), parts.holdsFile?.close()]);
  };
  return {
    transfers,
    integrity,
    fingerprints,
    detector,
    ledger,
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
    proofs,
    proofExchange,
    verifier,
    trees,
    merkle,
    closeRepair,
  };
}
