/**
 * Decides which end of an unreliable link is at fault, since both ends see the same symptom. A node is the `cause` if
 * it is an end of two or more such links, if it finds a link slow while it catches up (its own transfer may be loading
 * just that link), or if its links are reopening after it was cut off. The reports of a `cause` count against no other
 * node. Otherwise the node at the far end is `reported`, unless the link was silent only once.
 *
 * The node with the most links that lose packets is `lossy`, if it has at least two. Its links go silent or down at
 * random, so nothing that happens to them counts against their other ends.
 */
import { isBroken, type LinkCondition, type NodeCondition } from './node-condition.ts';

export type Blame = 'cause' | 'lossy' | 'reported';

type Link = LinkCondition & { readonly from: string };

/**
 * Returns the blame for each node that has any. A `cause` keeps its blame until its last link has recovered, because
 * links recover one after another.
 */
export function blameForLinks(
  reports: ReadonlyMap<string, NodeCondition>,
  previous: ReadonlyMap<string, Blame>,
): Map<string, Blame> {
  const links = [...reports].flatMap(([from, report]) => report.links.map((link) => ({ ...link, from })));
  const blame = new Map<string, Blame>();
  const lossyCounts = countByEnd(links.filter(({ isLossy }) => isLossy));
  const most = Math.max(...lossyCounts.values());
  for (const [nodeId, count] of lossyCounts)
    if (count === most && (count > 1 || previous.get(nodeId) === 'lossy')) blame.set(nodeId, 'lossy');
  const unreliable = links.filter(
    (link) => link.isAvoided && !isBroken(link) && !blame.has(link.from) && !blame.has(link.to),
  );
  for (const [nodeId, count] of countByEnd(unreliable))
    if (count > 1 || explainsItsLinks(reports.get(nodeId)) || isAtFault(previous.get(nodeId)))
      blame.set(nodeId, 'cause');
  for (const { from, to, wasSilentOnce } of unreliable)
    if (!wasSilentOnce && blame.get(from) !== 'cause' && !blame.has(to)) blame.set(to, 'reported');
  return blame;
}

export function isAtFault(blame: Blame | undefined): boolean {
  return blame === 'cause' || blame === 'lossy';
}

/** Counts, for each node, the other nodes to which these links connect it in either direction. */
function countByEnd(links: readonly Link[]): Map<string, number> {
  const otherEnds = new Map<string, Set<string>>();
  for (const { from, to } of links) {
    otherEnds.set(from, (otherEnds.get(from) ?? new Set<string>()).add(to));
    otherEnds.set(to, (otherEnds.get(to) ?? new Set<string>()).add(from));
  }
  return new Map([...otherEnds].map(([nodeId, { size }]) => [nodeId, size]));
}

function explainsItsLinks(report: NodeCondition | undefined): boolean {
  if (report?.isReconnecting) return true;
  return report?.isStarting === true && report.links.some(({ state }) => state === 'slow');
}
