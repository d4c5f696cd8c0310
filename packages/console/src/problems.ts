/** Turns cluster health into a list of problems, each with a remedy. */
import { recoveryWaitOf } from '@mendlog/core/cluster';
import type { Health } from './api.ts';
import { counted, few, listed, time } from './format-numbers-and-times.ts';
import type { Incident } from './healing/history/incidents.ts';
import { lacksOf, type Verification } from './healing/verification/verdict.ts';
import { withLocalTimes } from './losses.ts';

export interface Problem {
  readonly what: string;
  readonly todo: string;
  /** What to show instead of `todo` for the first seconds, in which the problem usually ends by itself. */
  readonly atFirst?: string;
  readonly isSevere?: boolean;
  readonly delaysRepair?: boolean;
  readonly isOutage?: boolean;
  readonly isLoss?: boolean;
  /** The fault is over, but its cause may remain. */
  readonly isRepaired?: boolean;
}

/** An entry of the healing history. */
export type Observation = Pick<
  Incident['entries'][number],
  'kind' | 'node' | 'startMs' | 'isOngoing' | 'isPartial'
>;

const DISK_WORDS: Readonly<Record<string, string>> = {
  full: 'The disk of {} is full.',
  quota: 'The disk quota of {} is used up.',
};

const STATUS_WORDS = { UP: 'All up', DEGRADED: 'Degraded', DOWN: 'Down' } as const;

/** Returns the status badge for the header of every page. `health` is undefined if it could not be fetched. */
export function badgeOf(health: Health | undefined): { kind: string; text: string } {
  if (health === undefined) return { kind: 'down', text: 'Unknown' };
  const { status, isRepairPaused } = health;
  const paused = isRepairPaused ? ', repair paused' : '';
  if ((health.losses ?? []).length > 0)
    return { kind: 'down', text: (status === 'DOWN' ? 'Down, data loss' : 'Data loss') + paused };
  if (status === 'UP' && isRepairPaused) return { kind: 'degraded', text: 'Repair paused' };
  return { kind: status.toLowerCase(), text: STATUS_WORDS[status] + paused };
}

export function problemsOf(
  health: Health,
  verification: Verification | undefined,
  history: readonly Observation[] = [],
): Problem[] {
  const { status, nodes, isRepairPaused } = health;
  const problems: Problem[] = [
    ...(health.losses ?? []).map(({ summary, advice }) => ({
      what: withLocalTimes(summary),
      todo: advice,
      isSevere: true,
      isLoss: true,
    })),
    ...pausesOf(health),
    ...(health.limits ?? []).map(({ summary, advice, used, max }) => ({
      what: sentence(summary),
      todo: sentence(advice.replaceAll('`', '')),
      isSevere: used >= max,
    })),
  ];
  const down = nodes.filter((node) => node.status === 'DOWN' && !node.refusal).map(({ id }) => id);
  if (status === 'DOWN')
    problems.push({
      what: 'Some partitions cannot be read or written.',
      todo: 'Too few of their replicas are up to form a quorum.',
      isSevere: true,
    });
  for (const { id, refusal } of nodes)
    if (refusal) problems.push({ what: `${id} is refused.`, todo: `Reason: ${refusal}.`, isOutage: true });
  if (down.length > 0) {
    problems.push({
      what: `${listed(down)} ${down.length === 1 ? 'is' : 'are'} down.`,
      todo: `${sinceWhen(down, history)}${stateOfWrites(health, down)} Restart ${listed(down)}. ${isRepairPaused ? 'Hints are still delivered, but other repairs may wait.' : 'Missed writes are repaired automatically.'}`,
      isOutage: true,
    });
  }
  for (const [node, missing] of lacksOf(verification?.partitions ?? [], verification?.differing))
    problems.push({
      what: `${node} is ${isRepairPaused ? 'behind' : 'catching up'}.`,
      todo: `It is missing ${missing}, ${isRepairPaused ? 'and repair is paused' : 'which will be repaired automatically'}.`,
    });
  for (const node of nodes) {
    const { id, disk, clockAheadMs, withoutVote, isSilent, isOpen, corruptRecords, isIndexCorrupt } = node;
    if (corruptRecords !== undefined)
      problems.push({
        what: `${id} has ${counted(corruptRecords, 'corrupt record')} awaiting repair.`,
        todo: 'Check the disk, and that the other replicas are up to supply intact copies.',
      });
    for (const { partitionId, consumer } of node.heldBack?.first ?? [])
      problems.push({
        what: `Retention of ${partitionId} is waiting for the consumer ${consumer}.`,
        todo: 'Check that the consumer is running and that all replicas are up. Until then, the partition grows.',
      });
    for (const partition of node.heldByKeys?.first ?? [])
      problems.push({
        what: `Retention of ${partition} is held back by a live key.`,
        todo: 'Write its oldest keys again, or delete those that you no longer need. Until then, it grows.',
      });
    for (const { task, error } of node.failingTasks ?? [])
      problems.push({
        what: `The task ${task} of ${id} keeps failing: ${error}`,
        todo: "See the node's log. The task is retried, so no restart is needed once the cause is gone.",
      });
    if (isIndexCorrupt)
      problems.push({
        what: `The index of ${id} is corrupt.`,
        todo: 'The node rebuilds it without a restart. Check the disk.',
        isSevere: true,
      });
    if (disk !== undefined)
      problems.push({
        what: (DISK_WORDS[disk] ?? 'The disk of {} is rejecting writes.').replace('{}', id),
        todo: 'Free space, or move the data directory to another disk. Reads continue, and other nodes accept the writes.',
        isSevere: true,
      });
    if (clockAheadMs !== undefined)
      problems.push({
        what: `The clock of ${id} is ${Math.abs(Math.round(clockAheadMs / 1000))} s ${clockAheadMs < 0 ? 'behind' : 'ahead'}.`,
        todo: 'Correct the clock. No restart is needed.',
      });
    if (withoutVote !== undefined)
      problems.push({
        what: `${id} is recovering ${counted(withoutVote.partitions, 'partition')}.`,
        todo: stateOfRecovery(node, health),
        delaysRepair: true,
      });
    problems.push(...partialFailuresOf(node));
    if (isSilent) problems.push({ what: `${id} is responding slowly.`, todo: 'Check its CPU and memory.' });
    if (isOpen)
      problems.push({
        what: `Anyone who can reach ${id} has full access.`,
        todo: 'Give your services tokens, and stop setting access to open.',
      });
  }
  return [...problems, ...suspectDisksOf(health, history)];
}

function sentence(text: string): string {
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}.`;
}

/** Says since when the nodes are down, as far as the other nodes have seen it. */
function sinceWhen(down: readonly string[], history: readonly Observation[]): string {
  const sentences = down.map((id) => {
    const [first] = history
      .filter(({ kind, node, isOngoing }) => kind === 'node-down' && node === id && isOngoing)
      .sort((a, b) => a.startMs - b.startMs);
    if (first === undefined) return '';
    return `${down.length === 1 ? 'It' : id} has been down since ${time(first.startMs)}${first.isPartial ? ' or earlier' : ''}. `;
  });
  return sentences.join('');
}

/** Says whether writes work while these nodes are down. The health's status assumes the default replication factor. */
function stateOfWrites({ status, nodes }: Health, down: readonly string[]): string {
  if (status === 'DOWN') return 'Writes fail in the partitions that have no quorum.';
  const impaired = nodes.filter(
    ({ disk, isSilent, links = [] }) =>
      disk !== undefined ||
      isSilent ||
      links.some(({ to, state }) => !down.includes(to) && state !== 'up' && state !== 'slow'),
  );
  if (impaired.length > 0)
    return `Writes may fail, because there is also a problem with ${listed(impaired.map(({ id }) => id))}.`;
  return `Writes still work, but may fail at ALL or in a partition with fewer than ${2 * down.length + 1} replicas.`;
}

/** Names the disks that had corruption, except those that have a problem for their current corruption or loss. */
function suspectDisksOf({ nodes, losses = [] }: Health, history: readonly Observation[]): Problem[] {
  return nodes.flatMap(({ id, corruptRecords, isIndexCorrupt }) => {
    const findings = history.filter(({ kind, node }) => kind.startsWith('corruption-') && node === id);
    const isCurrent = corruptRecords || isIndexCorrupt || losses.some((loss) => loss.nodes.includes(id));
    if (findings.length === 0 || isCurrent) return [];
    const lastMs = findings.reduce((latest, { startMs }) => Math.max(latest, startMs), 0);
    return {
      what: `Check the disk of ${id}.`,
      todo: `Corruption in its data directory was last found on ${time(lastMs)}. Look for errors in the system's log, and replace the disk if this recurs.`,
      isRepaired: true,
    };
  });
}

function pausesOf({ nodes, isRepairPaused }: Health): Problem[] {
  if (!isRepairPaused) return [];
  const paused = nodes.filter((node) => node.isRepairPaused).map(({ id }) => id);
  const isPartial = paused.length > 0 && paused.length < nodes.filter(({ status }) => status === 'UP').length;
  const pause = (what: string, end: string): Problem => ({
    what,
    todo: `Hints and read repair continue. Other differences remain ${end}.`,
    delaysRepair: true,
  });
  const held = nodes.flatMap(({ pausedJobs }) => pausedJobs?.first ?? []);
  if (paused.length > 0 || held.length === 0)
    return [pause(`Repair is paused${isPartial ? ` on ${few(paused)}` : ''}.`, 'until it is resumed')];
  return [...Map.groupBy(held, ({ isCancelled }) => isCancelled)].map(([isCancelled, jobs]) => {
    const subject = `Repair of ${few([...new Set(jobs.map(({ partitionId }) => partitionId))])}`;
    return isCancelled
      ? pause(`${subject} was cancelled.`, 'for up to five minutes, or until you press Repair now')
      : pause(`${subject} is paused.`, 'until you resume the paused job');
  });
}

function stateOfRecovery(node: Health['nodes'][number], { nodes }: Health): string {
  const { isPaused, peers } = recoveryWaitOf(node, nodes);
  const awaited = [...peers.map(({ id }) => id), ...(isPaused ? ['repair to be resumed'] : [])];
  if (awaited.length === 0) return 'It counts toward quorums again once it has recovered.';
  return `It is waiting for ${listed(awaited)}.`;
}

function partialFailuresOf({ id, flushes, threadPool, links = [] }: Health['nodes'][number]): Problem[] {
  const problems: Problem[] = [];
  if (flushes !== undefined)
    problems.push({
      what: `The disk of ${id} ${flushes === 'slow' ? 'is far slower than the others' : 'has stopped completing writes'}.`,
      todo: 'Check the disk. Other replicas coordinate until it works again.',
      isSevere: flushes === 'stalled',
    });
  if (threadPool !== undefined)
    problems.push({
      what: `The thread pool of ${id} is full, so its ${threadPool === 'stalled' ? 'writes' : 'checkpoints'} wait.`,
      todo: 'Raise UV_THREADPOOL_SIZE, or have its application run fewer jobs at once.',
      isSevere: threadPool === 'stalled',
    });
  for (const { to, state } of links) {
    if (state === 'slow')
      problems.push({
        what: `The link from ${id} to ${to} is slow.`,
        todo: 'Replicas catch up as long as it carries more than is written.',
      });
    else if (state !== 'up')
      problems.push({
        what: `${id} cannot reach ${to}.`,
        todo: `Check the firewalls between them, and the address that ${id} has for ${to}.`,
        atFirst: 'That is normal for a few seconds when a node starts or stops.',
      });
  }
  return problems;
}
