/** The first stage of a replica: cluster membership and recovery state, all driven by heartbeats. */

import { originFromBits } from '@mendlog/core';
import type { Level, WriteLevel } from '@mendlog/core/quorum';
import { Catalog } from '../../cluster/catalog/catalog.js';
import { CatalogSync } from '../../cluster/catalog/catalog-sync.js';
import { MembershipLedger } from '../../cluster/moves/membership-ledger.js';
import { AppendKeyBinding } from '../../cluster/tokens/append-key-binding.js';
import { TokenStore, tokenDiskOf } from '../../cluster/tokens/token-store.js';
import { TokenSync } from '../../cluster/tokens/token-sync.js';
import { Clocks } from '../../peers/clocks.js';
import { LayoutRecorder } from '../../peers/layout-recorder.js';
import { MembershipView } from '../../peers/membership-view.js';
import { newestRecordMs } from '../../peers/newest-record.js';
import { PeerAdmission } from '../../peers/peer-admission.js';
import { type PeerCalls, Peers } from '../../peers/peers.js';
import { Placement } from '../../peers/placement.js';
import { ForegroundLoad } from '../../quorum/foreground-load.js';
import { PartitionSurvey } from '../../quorum/partition-survey.js';
import { HistoryChecks } from '../../repair/recovery/history-checks.js';
import { RejoinGuard } from '../../repair/recovery/rejoin-guard.js';
import { ReplicaRecovery } from '../../repair/recovery/replica-recovery.js';
import type { ReplicationContext } from './config.js';

export interface ClusterParts<Calls extends PeerCalls = PeerCalls> {
  /**
   * The origin (the part after the counter) of the versions that this process assigns. Random, and new at each start.
   */
  readonly incarnation: string;
  readonly view: MembershipView;
  readonly membershipLedger: MembershipLedger;
  readonly peers: Peers<Calls>;
  readonly admission: PeerAdmission;
  readonly placement: Placement;
  readonly catalog: Catalog;
  readonly catalogSync: CatalogSync;
  readonly clocks: Clocks;
  readonly tokens: TokenStore;
  readonly tokenSync: TokenSync;
  readonly appendKeys: AppendKeyBinding;
  readonly historyChecks: HistoryChecks | undefined;
  readonly rejoinGuard: RejoinGuard;
  readonly recovery: ReplicaRecovery;
  readonly layoutRecorder: LayoutRecorder;
  readonly survey: PartitionSurvey;
  readonly load: ForegroundLoad;
  /** The level of a request: its own, else its partition's, else the node's default. */
  readonly levelOf: <Requested extends WriteLevel>(
    partition: string,
    level: Requested | undefined,
  ) => Requested | Level;
}

export function startClusterParts<Calls extends PeerCalls>(context: ReplicationContext): ClusterParts<Calls> {
  const { runtime, self, layout, store, notes, lineage } = context;
  // These reads can throw, so they come before anything is started.
  const sureMs = notes.sureMs() ?? newestRecordMs(store);
  const tokenDisk = tokenDiskOf(notes);

  // @mutation incarnation-kept
  const incarnation = originFromBits(runtime.randomBytes(8).readBigUInt64BE());
  const load = new ForegroundLoad();
  const isInSync = (): boolean => recovery.greeting.votes;
  const view = new MembershipView({
    ...context,
    replicationFactor: layout.replicationFactor,
    stored: notes.membership?.(),
    joins: context.seeds.length > 0,
    hasRecords: () => store.partitions().some(({ records }) => records > 0),
  });
  const membershipLedger = new MembershipLedger({
    view,
    notes,
    isInSync,
    drained: () => Promise.all([view.drained(), catalog.writes.settled()]),
  });
  const placement: Placement = new Placement(
    layout.nodes,
    layout.replicationFactor,
    (partition) => catalog.optionsOf(partition).replicationFactor,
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
    greeting: (nodeId) => ({
      node: self,
      process: incarnation,
      at: context.address,
      hasEpochs: true,
      secretCheck: context.secretCheck,
      layout,
      ...recovery.greeting,
      ...historyChecks?.fieldsFor(nodeId),
    }),
    admit: (heartbeat) => historyChecks?.onResponse(heartbeat),
    admitEpoch(heartbeat, membership) {
      historyChecks?.cluster.admit(heartbeat, 'response');
      rejoinGuard.admit(heartbeat, membership);
    },
  });
  const shared = { ...context, view, peers, placement, catalog, incarnation, isInSync };
  const historyChecks: HistoryChecks | undefined =
    lineage &&
    new HistoryChecks({
      ...shared,
      lineage,
      isUnused: () => catalog.size === 0 && load.isIdle(),
      onRenewed() {
        recovery.restart();
        tokenSync.restart();
      },
    });
  const admission = new PeerAdmission({ ...shared, process: incarnation });
  const clocks = new Clocks({ ...shared, sureMs, keep: (timeMs) => notes.putSureMs(timeMs) });
  const catalogSync = new CatalogSync(shared);
  const tokens = new TokenStore({ clocks, disk: tokenDisk });
  const tokenSync: TokenSync = new TokenSync({ ...shared, tokens });
  if (lineage?.backupMs !== undefined && tokenDisk.tokens.some(({ revoked }) => !revoked))
    context.log.warn(
      'tokens were restored from a backup; later revocations are lost unless another node has them',
      {
        backupAt: new Date(lineage.backupMs).toISOString(),
      },
    );
  const recovery: ReplicaRecovery = new ReplicaRecovery({
    ...shared,
    fetchCatalog: (nodeId) => catalogSync.fetch(nodeId),
    inheritCatalog: (nodeId) => catalogSync.inherit(nodeId, (ballots) => membershipLedger.inherit(ballots)),
    inheritTokens: (nodeId) => tokenSync.inherit(nodeId),
    cluster: historyChecks?.cluster,
    isPlacedHere: (partition, counted) => catalog.isPlacedHere(partition, counted),
  });
  const layoutRecorder = new LayoutRecorder(shared);
  const levelOf: ClusterParts['levelOf'] = (partition, level) =>
    level ?? catalog.optionsOf(partition).consistency ?? context.consistency;
  const survey = new PartitionSurvey({ ...shared, recovery, levelOf });
  return {
    incarnation,
    view,
    membershipLedger,
    peers,
    admission,
    placement,
    catalog,
    catalogSync,
    clocks,
    tokens,
    tokenSync,
    appendKeys: new AppendKeyBinding(shared),
    historyChecks,
    rejoinGuard,
    recovery,
    layoutRecorder,
    survey,
    load,
    levelOf,
  };
}
