/** The first stage of a replica: cluster membership and recovery state, all driven by heartbeats. */

import { originFromBits } from '@mendlog/core';
import { RELEASE } from '@mendlog/transport/previous-release';
import { Catalog } from '../../cluster/catalog/catalog.ts';
import { CatalogSync } from '../../cluster/catalog/catalog-sync.ts';
import { FoundingZones } from '../../cluster/moves/founding-zones.ts';
import { StoredMembership } from '../../cluster/moves/stored-membership.ts';
import { AppendKeyBinding } from '../../cluster/tokens/append-key-binding.ts';
import { TokenStore, tokenDiskOf } from '../../cluster/tokens/token-store.ts';
import { TokenSync } from '../../cluster/tokens/token-sync.ts';
import { LayoutRecorder } from '../../peers/check-and-record-layout.ts';
import { Clocks } from '../../peers/clock-skew.ts';
import { MembershipView } from '../../peers/membership-view.ts';
import { newestRecordMs } from '../../peers/newest-record.ts';
import { PeerAdmission } from '../../peers/peer-admission.ts';
import { type PeerCalls, Peers } from '../../peers/peer-heartbeats.ts';
import { Placement } from '../../peers/replica-set-cache.ts';
import type { LevelOf } from '../../protocol/record-service.ts';
import { ForegroundLoad } from '../../quorum/foreground-load.ts';
import { PartitionSurvey } from '../../quorum/partition-survey.ts';
import { LineageChecks } from '../../repair/recovery/lineage-checks.ts';
import { RejoinGuard } from '../../repair/recovery/rejoin-guard.ts';
import { ReplicaRecovery } from '../../repair/recovery/replica-recovery.ts';
import { type ReplicationContext, waitsToBeAdded } from './config.ts';

export interface ClusterParts<Calls extends PeerCalls = PeerCalls> {
  /**
   * The origin (the part after the counter) of the versions that this process assigns. Random, and new at each start.
   */
  readonly incarnation: string;
  readonly view: MembershipView;
  readonly storedMembership: StoredMembership;
  readonly peers: Peers<Calls>;
  readonly admission: PeerAdmission;
  readonly placement: Placement;
  readonly catalog: Catalog;
  readonly catalogSync: CatalogSync;
  readonly clocks: Clocks;
  readonly tokens: TokenStore;
  readonly tokenSync: TokenSync;
  readonly appendKeys: AppendKeyBinding;
  readonly lineageChecks: LineageChecks;
  readonly rejoinGuard: RejoinGuard;
  readonly recovery: ReplicaRecovery;
  readonly foundingZones: FoundingZones;
  readonly layoutRecorder: LayoutRecorder;
  readonly survey: PartitionSurvey;
  readonly load: ForegroundLoad;
  readonly levelOf: LevelOf;
}

export function startClusterParts<Calls extends PeerCalls>(context: ReplicationContext): ClusterParts<Calls> {
  const { runtime, log, self, layout, secretCheck, store, notes, lineage } = context;
  // These reads can throw, so they come before anything is started.
  const trustedMs = notes.sureMs() ?? newestRecordMs(store);
  const tokenDisk = tokenDiskOf(notes);

  // @mutation incarnation-kept
  const incarnation = originFromBits(runtime.randomBytes(8).readBigUInt64BE());
  const load = new ForegroundLoad();
  const isInSync = (): boolean => recovery.isInSync;
  const view = new MembershipView({
    ...context,
    replicationFactor: layout.replicationFactor,
    stored: notes.membership(),
    joins: waitsToBeAdded(context),
    hasRecords: () => store.totals().records > 0,
  });
  const storedMembership = new StoredMembership({
    view,
    notes,
    isInSync,
    drained: () => Promise.all([view.drained(), catalog.writes.settled()]),
  });
  const placement: Placement = new Placement(layout.nodes, layout.replicationFactor, (partition) =>
    catalog.factorOf(partition),
  ).follow(view);
  const catalog: Catalog = new Catalog({ ...context, view, placement, isInSync });
  const rejoinGuard = new RejoinGuard({ ...context, view, isAlive: (nodeId) => peers.isAlive(nodeId) });
  const [key, ...otherKeys] = context.keys;
  const peers: Peers<Calls> = new Peers({
    ...context,
    ...key,
    otherKeys,
    suspectAfterMs: context.settings.suspectAfterMs,
    deadAfterMs: context.settings.deadAfterMs,
    view,
    handshake: (nodeId) => ({
      node: self,
      process: incarnation,
      at: context.address,
      release: RELEASE,
      secretCheck,
      layout,
      ...recovery.handshake,
      ...lineageChecks.fieldsFor(nodeId),
    }),
    admit: (heartbeat) => lineageChecks.onResponse(heartbeat),
    strangerErrorOf: (heartbeat) => lineageChecks.strangers.errorOf(heartbeat),
    admitEpoch(heartbeat, membership) {
      lineageChecks.cluster.admit(heartbeat, 'response');
      rejoinGuard.admit(heartbeat, membership);
    },
  });
  const lineageChecks: LineageChecks = new LineageChecks({
    ...context,
    peers,
    incarnation,
    isInSync,
    view,
    isUnused: () => catalog.size === 0 && load.isIdle(),
    onRenewed() {
      recovery.restart();
      tokenSync.restart();
    },
  });
  const admission = new PeerAdmission({ ...context, peers, process: incarnation });
  const clocks = new Clocks({
    ...context,
    peers,
    view,
    trustedMs,
    keep: (timeMs) => notes.putSureMs(timeMs),
  });
  const catalogSync = new CatalogSync({ catalog, peers, log });
  const tokens = new TokenStore({ clocks, disk: tokenDisk });
  const tokenSync: TokenSync = new TokenSync({ ...context, peers, isInSync, tokens });
  if (lineage.backupMs !== undefined && tokenDisk.tokens.some(({ revoked }) => !revoked))
    log.warn('tokens were restored from a backup; later revocations are lost unless another node has them', {
      backupAt: new Date(lineage.backupMs).toISOString(),
    });
  const recovery: ReplicaRecovery = new ReplicaRecovery({
    ...context,
    peers,
    view,
    placement,
    fetchCatalog: (nodeId) => catalogSync.fetch(nodeId),
    inheritCatalog: (nodeId) => catalogSync.inherit(nodeId, (ballots) => storedMembership.inherit(ballots)),
    inheritTokens: (nodeId) => tokenSync.inherit(nodeId),
    cluster: lineageChecks.cluster,
    isPlacedHere: (partition, counted) => catalog.isPlacedHere(partition, counted),
  });
  // A store that cannot take part in a move would wait for its zone for ever.
  const zone = store.supports.handover ? context.zone : undefined;
  const foundingZones = new FoundingZones({ ...context, peers, view, zone, recovery });
  const layoutRecorder = new LayoutRecorder({ ...context, peers, isInSync });
  const levelOf: LevelOf = (partition, level) =>
    level ?? catalog.optionsOf(partition).consistency ?? context.consistency;
  const survey = new PartitionSurvey({ ...context, peers, placement, recovery, levelOf });
  return {
    incarnation,
    view,
    storedMembership,
    peers,
    admission,
    placement,
    catalog,
    catalogSync,
    clocks,
    tokens,
    tokenSync,
    appendKeys: new AppendKeyBinding(context),
    lineageChecks,
    rejoinGuard,
    recovery,
    foundingZones,
    layoutRecorder,
    survey,
    load,
    levelOf,
  };
}
