/**
 * The last stage of a replica's startup: the components that carry out membership changes (moves). Their timers start
 * with the first change.
 */

import { MendlogError, toMendlogError } from '@mendlog/core';
import { layoutText, type NodeFacts } from '@mendlog/core/cluster';
import { type Task, tasksOf } from '@mendlog/transport/tasks';
import { EpochProposer } from '../../cluster/moves/epoch-proposer.ts';
import { MembershipAdmin } from '../../cluster/moves/membership-admin.ts';
import { MoveDriver } from '../../cluster/moves/move-driver.ts';
import { plannedCopiesFrom } from '../../cluster/moves/move-sources.ts';
import { MoveWorker } from '../../cluster/moves/move-worker.ts';
import { Announcer, WaitingNodes } from '../../cluster/moves/waiting-nodes.ts';
import { reportUnlessCoded } from '../../common/task-errors.ts';
import type { MemberReport } from '../../protocol/membership-messages.ts';
import type { ClusterParts } from './cluster-parts.ts';
import type { ReplicationContext } from './config.ts';
import type { RepairParts } from './repair-parts.ts';
import type { ServingParts } from './serving-parts.ts';

export interface MoveParts {
  readonly membershipAdmin: MembershipAdmin;
  readonly ownReport: () => MemberReport;
  /** Handles the announcement of a node that was started with `join`. Throws BAD_CONFIG. */
  onAnnounced(node: NodeFacts): void;
  /**
   * Starts the periodic tasks that carry out membership changes, unless they are running. Call it when this node may
   * have an epoch to act on or a proposal to finish.
   */
  watchMoves(): void;
  /**
   * Starts the periodic announcements of a node that waits to be added, and does nothing on any other node. Call it
   * once the node is listening.
   */
  announce(): Promise<void>;
  closeMoves(): Promise<void>;
}

const STEP_MS = 100;
const ANNOUNCE_MS = 250;

export function startMoveParts(
  parts: ReplicationContext & ClusterParts & RepairParts & ServingParts,
): MoveParts {
  const { runtime, log, self, seeds, store, view, peers, catalog, recovery } = parts;
  const { storedMembership, foundingZones } = parts;
  const isInSync = (): boolean => recovery.isInSync;
  let isClosed = false;
  const waiting = new WaitingNodes(runtime);
  const proposer = new EpochProposer(parts);
  recovery.onStoreReplaced(() => proposer.storeReplaced());
  const worker = new MoveWorker({ ...parts, isInSync }, () => isClosed);

  const obstacleOf = (): string | undefined => {
    if (!store.supports.handover)
      return 'has a custom store that does not support membership changes (docs/engines.md)';
    if (view.standing !== 'waiting') return isInSync() ? undefined : 'is still recovering';
    const hasData = store.totals().partitions + catalog.size + parts.tokens.entries.length > 0;
    return hasData
      ? 'has data of its own: move its data directory aside, start it with an empty one, and export what you need from the old one'
      : undefined;
  };
  const foundsAlone = seeds.length === 0 && parts.nodes.size === 1;
  const ownFacts = (): NodeFacts => ({
    id: self,
    url: view.advertisedBy(self),
    zone: parts.zone,
    storeId: store.storeId,
    consistency: parts.consistency,
    foundsAlone,
    obstacle: obstacleOf(),
  });
  const ownReport = (): MemberReport => {
    const layout = layoutText(parts.layout);
    return { facts: ownFacts(), waiting: waiting.all, layout, catalog: catalog.digest, ...worker.state };
  };
  const membershipAdmin = new MembershipAdmin({
    ...parts,
    proposer,
    ownReport,
    ownPlannedCopies: (move) => plannedCopiesFrom(parts, view.current, move),
  });
  foundingZones.start(membershipAdmin);
  const driver = new MoveDriver({
    ...parts,
    proposer,
    isNodeInSync: (nodeId) => (nodeId === self ? isInSync() : recovery.isInSyncOn('', nodeId)),
    reportsOf: (nodeIds) => membershipAdmin.reportsOf(nodeIds),
  });

  let tasks: Task[] = [];
  const watchMoves = (): void => {
    if (tasks.length > 0 || isClosed) return;
    const drive = () =>
      driver.step().catch((thrown: unknown) => {
        reportUnlessCoded(runtime, 'move-progress', thrown);
        log.debug('the next epoch was not chosen', { error: toMendlogError(thrown).message });
      });
    tasks = [
      tasksOf(runtime).every('move-copy', STEP_MS, () => worker.step()),
      tasksOf(runtime).every('move-progress', STEP_MS, drive),
    ];
  };
  let announcer: Announcer | undefined;
  let announcements: Task | undefined;
  const stopAnnouncing = async (): Promise<void> => {
    announcer?.close();
    await announcements?.close();
  };
  const warnWithoutSeeds = (): void => {
    if (view.isServing && peers.nodeIds.length > 1 && foundsAlone)
      log.warn(
        'add --join with the URL of another member to the options of this node, to find the cluster after a disk loss',
      );
  };
  warnWithoutSeeds();
  view.onChange(() => {
    const { epoch, move } = view.current;
    if (view.standing === 'removed')
      log.warn('this node was removed from the cluster, and can be stopped', { epoch });
    else
      log.info('the cluster is in a new epoch', {
        epoch,
        phase: move?.phase ?? 'stable',
        nodes: peers.nodeIds,
      });
    if (move === undefined) warnWithoutSeeds();
    // A failed flush is ignored here: the move worker tries again, and reports the error then.
    storedMembership.flush().catch(() => {});
    void stopAnnouncing();
    watchMoves();
  });
  if (view.epoch > 0 || storedMembership.ballots.accepted !== undefined) watchMoves();

  return {
    membershipAdmin,
    ownReport,
    watchMoves,
    onAnnounced(node) {
      view.expectMember();
      if (!peers.nodeIds.includes(node.id)) waiting.announced(node);
      else if (view.epoch > 0 && !peers.isAlive(node.id)) peers.advertised(node.id, node.url);
      else if (view.epoch === 0 || node.url !== view.advertisedBy(node.id))
        throw new MendlogError(
          'BAD_CONFIG',
          `${node.id} is the ID of a member: choose another, or start that member with its original options`,
        );
    },
    async announce() {
      if (view.standing !== 'waiting') return;
      const started = new Announcer(parts);
      announcer = started;
      announcements = tasksOf(runtime).every('join-announcement', ANNOUNCE_MS, () =>
        started.announce(ownFacts()),
      );
      await started.announce(ownFacts());
    },
    async closeMoves() {
      isClosed = true;
      await Promise.all([stopAnnouncing(), foundingZones.close(), ...tasks.map((task) => task.close())]);
      await storedMembership.settled();
    },
  };
}
