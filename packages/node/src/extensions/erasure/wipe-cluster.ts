/**
 * Wipes removed values from the disks of all members of the cluster, in steps that any node can execute.
 *
 *   wait until every member has every removal, and none is sending records --> wipe one member after another
 *
 * The wait is needed because a stale replica still holds removed values as live ones, and a wiped replica journals what
 * it is sent even if it then refuses it. The cursor that the caller passes from step to step identifies the membership
 * epoch and the node processes for which the wait has ended. If either changes, the wipe starts over: a node may have
 * returned with an old disk.
 */

import { createHash } from 'node:crypto';
import { MendlogError, rowCount } from '@mendlog/core';
import { BALLOTS_PARTITION, holdsBallots } from '@mendlog/core/extensions';
import type { NodeTotals } from '../../protocol/node-status.ts';
import type { RequestCaller } from '../../protocol/request-caller.ts';
import type { ReplicaProblem } from '../../protocol/verification-messages.ts';
import { ReplicaReaders } from '../../repair/verification/replica-readers.ts';
import type { RepairAccess, Uses } from '../../replica/extension-host.ts';
import type { ConditionalWrites } from '../conditional-writes/conditional-writes.ts';
import type { LocalWipes } from './local-wipes.ts';
import type { NodeWipe, WipeState, WipeStatus } from './messages.ts';
import type { ErasurePeers } from './peer-calls.ts';

export interface WipingParts
  extends Uses<'runtime' | 'log' | 'incarnation' | 'store' | 'diskMonitor' | 'placement' | 'catalog'>,
    Pick<RepairAccess, 'antiEntropy' | 'hints' | 'verifier'> {
  readonly peers: ErasurePeers;
  readonly conditions: Pick<ConditionalWrites, 'emptyRegisters'>;
  readonly diskTrouble: () => NodeTotals['disk'];
  readonly wipes: LocalWipes;
}

/** The cursor of a wipe that is still waiting for the replicas to agree. */
const WAITING = 'waiting';
const OBSTACLES_MAX = 20;
/** The maximum number of partitions whose repair one step requests. */
const REPAIRS_MAX = 1000;
/** The pause between two surveys of the nodes, so that trims and read repairs in flight can arrive. */
const IN_FLIGHT_MS = 250;

/** Why a node cannot be compared with the others, and the remedy. */
const NODE_PROBLEMS: Record<ReplicaProblem, string> = {
  down: 'is down: start it, or remove it if it is lost for good',
  unresponsive: 'is silent: check its load and its network',
  'disk stalled': 'has a stalled disk: check the disk',
  recovering: 'is recovering: wait until it is in sync',
  corrupt: 'has a corrupt index or many corrupt records: run "mendlog verify --deep" to repair them',
  'too busy': 'is too busy to be compared: wait until it gets fewer writes',
};

export function wipeStateOf({
  incarnation,
  store,
  catalog,
  hints,
  antiEntropy,
  diskTrouble,
}: WipingParts): WipeState {
  const disk = diskTrouble();
  return {
    process: incarnation,
    catalog: catalog.digest.join(),
    hasHints: hints.counts.targets.length > 0 || hints.counts.hasPayloads,
    isRepairing: antiEntropy.isCopying,
    ...(store.summaries({ prefix: BALLOTS_PARTITION }).some(({ partition }) => holdsBallots(partition)) && {
      hasRegisters: true,
    }),
    ...(disk !== undefined && { disk }),
  };
}

export async function advanceWipe(
  parts: WipingParts,
  cursor: string | undefined,
  caller: RequestCaller,
): Promise<WipeStatus> {
  const { runtime, peers } = parts;
  const nodes = peers.nodeIds.toSorted().map((node): NodeWipe => ({ node, state: 'waiting' }));
  const unfinished = (obstacles: string[], next = cursor ?? WAITING): WipeStatus => ({
    isComplete: false,
    nodes,
    obstacles: obstacles.slice(0, OBSTACLES_MAX),
    next,
  });
  try {
    const absent = absentMembers(parts);
    if (absent.length > 0) return unfinished(absent);
    const { states, signature } = await statesOf(parts);
    if (cursor?.startsWith(signature) !== true) {
      const hasRegisters = states.some(([, state]) => state.hasRegisters);
      // @mutation wipe-skips-healing
      const obstacles = await unhealed(parts, caller, { hasRegisters });
      if (obstacles.length === 0) return unfinished([], `${signature}-${runtime.randomUUID()}`);
      // A disk that refuses writes is the likely reason why its replicas do not heal.
      const disks = states.flatMap(([node, { disk }]) =>
        disk === undefined
          ? []
          : `the disk of ${node} refuses writes: ${disk}; free some space, or check the disk`,
      );
      return unfinished([...disks, ...obstacles], WAITING);
    }
    for (const [i, { node }] of nodes.entries()) {
      const report = await (node === peers.self
        ? parts.wipes.advance(cursor)
        : peers.connectionTo(node).call.peer.wipe.mutate({ id: cursor }));
      nodes[i] = report;
      if (report.state === 'wiping') return unfinished([]);
    }
    if ((await statesOf(parts)).signature !== signature) return unfinished([]);
    const obstacles = nodes.flatMap(({ node, state, error }) =>
      state === 'wiped' ? [] : `${node}: ${error}`,
    );
    return { isComplete: obstacles.length === 0, nodes, obstacles };
  } catch (thrown) {
    if (!(thrown instanceof MendlogError)) throw thrown;
    return unfinished([thrown.message]);
  }
}

function absentMembers({ peers, diskMonitor }: WipingParts): string[] {
  const obstacles = peers.nodeIds.flatMap((node) => {
    if (node === peers.self)
      return diskMonitor.problem === 'stalled' ? `the disk of ${node} is stalled: check it` : [];
    if (!peers.isAlive(node)) return `${node} ${NODE_PROBLEMS.down}`;
    return peers.isImpaired(node)
      ? `${node} is silent, or its disk is stalled: check its load, network and disk`
      : [];
  });
  return peers.view.current.move === undefined
    ? obstacles
    : ['a node is being added or removed: wait for the move to end', ...obstacles];
}

async function statesOf(parts: WipingParts): Promise<{ states: [string, WipeState][]; signature: string }> {
  const { peers } = parts;
  const { epoch } = peers.view;
  const states = await Promise.all(
    peers.nodeIds
      .toSorted()
      .map(
        async (node): Promise<[string, WipeState]> => [
          node,
          node === peers.self
            ? wipeStateOf(parts)
            : await peers.connectionTo(node).call.peer.wipeState.query({}),
        ],
      ),
  );
  const processes = `${epoch} ${states.map(([, { process }]) => process)}`;
  return { states, signature: createHash('sha256').update(processes).digest('hex').slice(0, 16) };
}

/**
 * Returns the obstacles that keep the wipe from starting, and requests repairs for them. Stops at the first check that
 * finds any, because each check relies on those before it.
 */
async function unhealed(
  parts: WipingParts,
  caller: RequestCaller,
  { hasRegisters }: { readonly hasRegisters: boolean },
): Promise<string[]> {
  const ofRegisters = hasRegisters ? [filledRegisters, differingReplicas] : [];
  for (const check of [busyMembers, differingReplicas, ...ofRegisters, lingeringRecords, busyMembers]) {
    const obstacles = await check(parts, caller);
    if (obstacles.length > 0)
      return parts.antiEntropy.isPaused
        ? ['repair is paused: run "mendlog jobs resume"', ...obstacles]
        : obstacles;
  }
  return [];
}

async function busyMembers(parts: WipingParts): Promise<string[]> {
  const { states } = await statesOf(parts);
  if (new Set(states.map(([, { catalog }]) => catalog)).size > 1)
    return ['not all nodes know of the latest changes to partitions: wait for them to spread'];
  return states.flatMap(([node, { hasHints, isRepairing }]) => {
    if (hasHints) return `${node} has hints to deliver: wait for that`;
    return isRepairing ? `${node} is repairing replicas: wait for that` : [];
  });
}

/**
 * Empties the registers of serial partitions, which hold copies of the values of recent writes. The replicas must agree
 * first, or a quorum could miss the state of an owner that failed, and again afterwards.
 */
async function filledRegisters({ conditions }: WipingParts): Promise<string[]> {
  try {
    await conditions.emptyRegisters();
    return [];
  } catch (thrown) {
    if (!(thrown instanceof MendlogError)) throw thrown;
    return [`the register of a serial partition cannot be emptied yet: ${thrown.message}`];
  }
}

async function differingReplicas(
  { verifier, antiEntropy }: WipingParts,
  caller: RequestCaller,
): Promise<string[]> {
  const {
    nodes,
    partitions,
    losses = [],
  } = await verifier.verify({ includes: () => true, limit: REPAIRS_MAX }, caller);
  // The verifier reports the partitions of an open loss as corrupt, even if all their records are intact.
  const open = losses.filter((loss) => loss.partitions.length > 0);
  if (open.length > 0)
    return open.map(
      ({ id }) =>
        `a reported loss is still open: review it with "mendlog losses", then run "mendlog losses acknowledge ${id}"`,
    );
  if (nodes.length > 0) return nodes.map(({ node, problem }) => `${node} ${NODE_PROBLEMS[problem]}`);
  return partitions.map(({ partitionId, replicas }) => {
    const { node, problem } = replicas.find((replica) => replica.problem !== undefined) ?? {};
    if (problem === 'corrupt')
      return `${partitionId} on ${node} has corrupt records: run "mendlog verify --deep" to repair them`;
    if (problem !== undefined)
      return `${partitionId} cannot be verified, because ${node} ${NODE_PROBLEMS[problem]}`;
    antiEntropy.repairSoon([partitionId], 'divergence');
    return `the replicas of ${partitionId} differ: wait for their repair`;
  });
}

/**
 * Finds the records that a comparison of replicas overlooks: those below another replica's trim watermark, and those on
 * a node that is not a replica of their partition.
 */
async function lingeringRecords(parts: WipingParts, caller: RequestCaller): Promise<string[]> {
  const { runtime, peers, placement, catalog, antiEntropy } = parts;
  const readers = new ReplicaReaders(parts, caller);
  const survey = () =>
    Promise.all(peers.nodeIds.map(async (node) => ({ node, summaries: await readers.allSummaries(node) })));
  const earlier = await survey();
  if (earlier.length > 1) await runtime.pause(IN_FLIGHT_MS);
  return (await survey()).flatMap(({ node, summaries }) =>
    [...summaries].flatMap(([partition, { root, trimmedTo }]) => {
      const trims = earlier.map((other) => other.summaries.get(partition)?.trimmedTo ?? 0);
      const isTrimmed = trimmedTo >= Math.max(catalog.entry(partition)?.floor ?? 0, ...trims);
      if (rowCount(root) === 0 || (isTrimmed && placement.replicaSet(partition).includes(node))) return [];
      antiEntropy.repairSoon([partition], 'divergence');
      return isTrimmed
        ? `${node} still holds records of ${partition}, which has moved: wait for it to hand them over`
        : `${node} has missed a trim or drop of ${partition}: wait for its repair`;
    }),
  );
}
