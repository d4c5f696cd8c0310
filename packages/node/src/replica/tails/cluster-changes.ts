/** Merges the changes that all nodes report. A record that a majority holds is thus reported although a node fails. */
import { MendlogError, toMendlogError } from '@mendlog/core';
import { majorityOf } from '@mendlog/core/quorum';
import { isUnknownCall } from '@mendlog/transport/previous-release';
import { type ChangesPage, Funnel } from '@mendlog/transport/tail';
import { tasksOf } from '@mendlog/transport/tasks';
import type { CommonParts } from '../../peers/common-parts.ts';

interface MergeParts extends CommonParts<'runtime' | 'peers' | 'placement'> {
  readonly clocks: { stampMs(): number };
}

const FOLLOW_MS = 500;

/**
 * Yields the pages of every live node, from `open`. A node that returns lists its partitions again. No page is complete
 * while so many nodes are missing that an acknowledged record might go unreported. Throws UNAVAILABLE without a majority,
 * and with `mustComplete` also if too few nodes are upgraded for a first complete page.
 */
export async function* clusterChanges(
  { runtime, peers, placement, clocks }: MergeParts,
  open: (node: string, signal: AbortSignal) => AsyncIterable<ChangesPage>,
  { signal, mustComplete }: { readonly signal: AbortSignal | undefined; readonly mustComplete: boolean },
): AsyncGenerator<ChangesPage, never, undefined> {
  using funnel = new Funnel<ChangesPage>(signal);
  /** Whether each followed node has listed its partitions. */
  const followed = new Map<string, boolean>();
  /** The nodes of the previous release, which report no changes. */
  const outdated = new Set<string>();
  let hasCompleted = false;
  const needed = (): number => {
    const { length } = peers.nodeIds;
    return length - majorityOf(Math.min(length, placement.replicationFactor)) + 1;
  };
  const isComplete = (): boolean =>
    [...followed.values()].filter(Boolean).length >= needed() &&
    [...followed].every(([node, hasListed]) => hasListed || !peers.canStore(node));

  async function follow(node: string): Promise<void> {
    followed.set(node, false);
    try {
      for await (const { changes, completeMs } of open(node, funnel.signal)) {
        outdated.delete(node);
        if (completeMs !== undefined) followed.set(node, true);
        // A pattern tail resumes at this time, so one clock that is ahead must not decide it.
        const isLast = completeMs !== undefined && isComplete();
        hasCompleted ||= isLast;
        await funnel.offer({
          changes,
          ...(isLast && { completeMs: Math.min(completeMs, clocks.stampMs()) }),
        });
      }
    } catch (thrown) {
      // The other replicas report the same records, and this node is followed again when it responds.
      if (isUnknownCall(toMendlogError(thrown))) outdated.add(node);
    }
    followed.delete(node);
    if (mustComplete && !hasCompleted && peers.nodeIds.length - outdated.size < needed())
      throw new MendlogError(
        'UNAVAILABLE',
        `a tail of patterns needs ${needed()} upgraded nodes; finish the upgrade, or name one partition`,
      );
    if (isComplete()) await funnel.offer({ changes: [], completeMs: clocks.stampMs() });
  }

  function followAll(): void {
    const alive = peers.nodeIds.filter((node) => peers.isAlive(node));
    if (alive.length < Math.min(needed(), majorityOf(peers.nodeIds.length)))
      funnel.fail(new MendlogError('UNAVAILABLE', `${peers.self} cannot reach a majority of the nodes`));
    else for (const node of alive) if (!followed.has(node)) follow(node).catch(funnel.fail);
  }

  const task = tasksOf(runtime).every('cluster-changes', FOLLOW_MS, followAll).withoutBackoff().unref();
  try {
    followAll();
    return yield* funnel.items();
  } finally {
    task.stop();
  }
}
