/**
 * Decides which end of an unreliable link is at fault, since both ends see the same symptom. A node that is an end of
 * two or more such links is the `cause`, and its reports count against nobody. So is a node that finds a link slow while it
 * catches up, since it may be loading only that one, and a node whose links reopen one by one after it was cut off.
 * Otherwise the far end is `reported`.
 */
import { isBroken, type NodeCondition } from './node-condition.js';

export type Blame = 'cause' | 'reported';

/** A cause stays one until its last link has recovered, because they recover one after another. */
export function blameForLinks(
  reports: ReadonlyMap<string, NodeCondition>,
  previous: ReadonlyMap<string, Blame>,
): Map<string, Blame> {
  const unreliable = [...reports].flatMap(([from, { links }]) =>
    links.filter((link) => link.isAvoided && !isBroken(link)).map(({ to }) => ({ from, to })),
  );
  const otherEnds = new Map<string, Set<string>>();
  for (const { from, to } of unreliable) {
    otherEnds.set(from, (otherEnds.get(from) ?? new Set<string>()).add(to));
    otherEnds.set(to, (otherEnds.get(to) ?? new Set<string>()).add(from));
  }
  const blame = new Map<string, Blame>();
  for (const [nodeId, { size }] of otherEnds)
    if (size > 1 || explainsItsLinks(reports.get(nodeId)) || previous.get(nodeId) === 'cause')
      blame.set(nodeId, 'cause');
  for (const { from, to } of unreliable)
    if (blame.get(from) !== 'cause' && !blame.has(to)) blame.set(to, 'reported');
  return blame;
}

function explainsItsLinks(report: NodeCondition | undefined): boolean {
  if (report?.isReconnecting) return true;
  return report?.isStarting === true && report.links.some(({ state }) => state === 'slow');
}
