/** Explains a search that has failed on lost records: which partition, which loss, and what can still be searched. */

import { MendlogError } from '@mendlog/core';
import { listed, type NodeLoss } from '@mendlog/core/repair';
import { askNodes, DEADLINE } from '../../api/calls/healing/ask-nodes.ts';
import { groupLosses, lossOfGroup } from '../../repair/loss/merge-losses.ts';
import type { Uses } from '../../replica/extension-host.ts';
import { UnreadRangeError } from './coordination/unread-range.ts';
import { type NameSources, type NamesRequest, partitionsMatching } from './partition-names.ts';

export type LossSources = NameSources & Uses<'losses'>;

/** With more partitions than this, the searchable ones are given as patterns. */
const NAMES_MAX = 20;

/**
 * Returns the error with which a failed search ends. That is `thrown` itself, unless a live replica could not read a
 * range in which it reports lost records. The coordinator may not be a replica, so it asks the nodes.
 */
export async function explainLoss(
  sources: LossSources,
  thrown: unknown,
  { patterns, ...how }: NamesRequest & { readonly patterns: readonly string[] },
): Promise<unknown> {
  const { peers } = sources;
  if (!(thrown instanceof UnreadRangeError) || typeof thrown.details.missing !== 'object') return thrown;
  const { partition, counters, code, details } = thrown;
  const failed = thrown.details.missing;
  if (!failed.some((node) => peers.isAlive(node))) return thrown;
  const { responses } = await askNodes<{ readonly losses?: readonly NodeLoss[] }>(
    peers,
    { losses: sources.losses.list() },
    (peer) => peer.healingEntries.query(undefined, DEADLINE),
  );
  const groups = groupLosses([...responses].map(([node, { losses }]) => [node, losses]));
  const isMet = (report: NodeLoss & { readonly node: string }): boolean =>
    failed.includes(report.node) &&
    (report.unreadable ?? []).includes(partition) &&
    report.partitions.some(
      ({ partitionId, fromId, toId }) =>
        partitionId === partition && (fromId ?? 0) <= counters.to && (toId ?? counters.from) >= counters.from,
    );
  const group = groups.findLast((reports) => reports.some(isMet));
  if (group === undefined) return thrown;

  const { id, status } = lossOfGroup(group);
  const unreadable = new Set(groups.flat().flatMap(({ unreadable = [] }) => unreadable));
  const names = await partitionsMatching(sources, patterns, how).catch(() => [partition]);
  const lost = names.filter((name) => unreadable.has(name));
  const others = patternsWithout(patterns, { names, excluded: lost });
  const alike = lost.filter((name) => name !== partition).map((name) => `partition ${name}`);
  const message = [
    `partition ${partition} cannot be searched: it has lost records, of which no replica has an intact copy (loss ${id})`,
    ...(alike.length === 0 ? [] : [`records of ${listed(alike)} are lost too`]),
    `${others.length === 0 ? '' : 'search the other partitions, or '}see mendlog losses${status === 'lost' ? '' : ' --all'}`,
  ].join('; ');
  return new MendlogError(code, message, {
    details: { ...details, lossId: id, lostPartitions: lost, otherPartitions: others },
  });
}

/**
 * Returns names and patterns that match the `names` except the `excluded`, and nothing that `patterns` do not match.
 * Many names are shortened to their shortest prefixes that no excluded name has.
 */
export function patternsWithout(
  patterns: readonly string[],
  { names, excluded }: Record<'names' | 'excluded', readonly string[]>,
): string[] {
  const without = new Set(excluded);
  const others = names.filter((name) => !without.has(name));
  if (others.length <= NAMES_MAX) return others;
  const wildcards = new Set(patterns.filter((pattern) => pattern.endsWith('*')));
  const taken = new Set(excluded.flatMap(prefixesOf));
  const shortened = others.map((name) => {
    const prefixes = prefixesOf(name);
    const given = prefixes.findIndex((prefix) => wildcards.has(`${prefix}*`));
    const prefix = prefixes.find((one, length) => given >= 0 && length >= given && !taken.has(one));
    return prefix === undefined ? name : `${prefix}*`;
  });
  return [...new Set(shortened)];
}

/** The prefixes of a name, from the empty one to the whole name. */
function prefixesOf(name: string): string[] {
  return Array.from({ length: name.length + 1 }, (_, length) => name.slice(0, length));
}
