/** Collects the healing history and the link traffic from all nodes that respond in time. */

import {
  type Incident,
  incidentsOf,
  incidentWithin,
  mergeEntries,
  withDepartures,
  withOpenOutages,
  withSharedDowntimes,
} from '@mendlog/core/repair';
import type { CommonParts } from '../../../peers/common-parts.ts';
import type { Peers } from '../../../peers/peer-heartbeats.ts';
import type { LocalHandlers } from '../../../protocol/handler-types.ts';
import { mergeLosses } from '../../../repair/loss/merge-losses.ts';
import type { HistoryHandlers } from '../../../replica/peer-handlers/history-handlers.ts';
import { askNodes, DEADLINE, type Missing } from './ask-nodes.ts';
import { clusterLosses } from './cluster-losses.ts';
import type { HealingHistory, HealingIncident, HealingLinks } from './history-shapes.ts';
import { isStatedBy, lossIncidentWithin, withLosses } from './loss-incidents.ts';
import type { healing } from './procedures.ts';

type HistoryParts = CommonParts<'peers' | 'clocks'>;

const ABSENCES: Record<Missing[number]['reason'], string> = {
  down: 'is down, so its latest entries may be missing',
  'no response': 'did not respond, so its latest entries may be missing',
};

const UNNAMED = 'Some entries name only their first partitions, so these counts may be too low.';

/**
 * Returns the handlers for the cluster's healing history, losses and links. `own` reads this node's history, and is
 * undefined on a gateway.
 */
export function clusterHistory(parts: HistoryParts, own?: HistoryHandlers): LocalHandlers<typeof healing> {
  return {
    async history({ since, partitionId, limit }) {
      const all = await gatherHistory(parts, own, since);
      const only = (name: string) => (name === partitionId ? name : undefined);
      return firstIncidents(partitionId === undefined ? all : historyWithin(all, only), limit);
    },
    ...clusterLosses(parts, own),
    links: () => gatherLinks(parts.peers, own),
  };
}

async function gatherHistory(
  { peers, clocks }: HistoryParts,
  own: HistoryHandlers | undefined,
  sinceMs = 0,
): Promise<HealingHistory> {
  const { responses, missing } = await askNodes(peers, own?.healingEntries(), (peer) =>
    peer.healingEntries.query(undefined, DEADLINE),
  );
  const merged = mergeEntries(
    new Map([...responses].map(([node, { entries }]) => [node, entries])),
    (observer) => clocks.reportsAheadMs(observer),
  );
  const losses = mergeLosses([...responses].map(([node, held]) => [node, held.losses]));
  const down = missing.filter(({ reason }) => reason === 'down').map(({ node }) => node);
  const unstated = merged.filter((entry) => !losses.some((loss) => isStatedBy(loss, entry)));
  const entries = withOpenOutages(unstated, down, clocks.commonMs());
  const incidents = incidentsOf(withDepartures(withSharedDowntimes(entries, peers.voters), peers.nodeIds));
  return {
    incidents: withLosses(incidents.map(dated), losses, clocks.commonMs()).filter(
      ({ startedAt, durationMs }) => Date.parse(startedAt) + durationMs >= sinceMs,
    ),
    hasMore: false,
    isFiltered: false,
    missing,
    warnings: [
      ...missing.map(({ node, reason }) => `${node} ${ABSENCES[reason]}.`),
      ...[...responses]
        .flatMap(([node, { problems }]) => problems.map((problem) => `On ${node}, ${problem}.`))
        .sort(),
    ],
  };
}

function dated({ startMs, equalMs, entries, ...rest }: Incident): HealingIncident {
  const equalAt = equalMs === null ? null : new Date(equalMs).toISOString();
  return { ...rest, startedAt: new Date(startMs).toISOString(), equalAt, entries };
}

/** Restricts the history to the partitions for which `nameOf` returns a name, and renames them to it. */
export function historyWithin(
  history: HealingHistory,
  nameOf: (partition: string) => string | undefined,
): HealingHistory {
  const isCut = history.incidents.some(({ entries }) =>
    entries.some(({ hasMorePartitions }) => hasMorePartitions),
  );
  return {
    ...history,
    incidents: history.incidents.flatMap((incident) => {
      if (incident.loss !== undefined) return lossIncidentWithin(incident, nameOf) ?? [];
      const own = incidentWithin(incident, nameOf);
      return own === undefined ? [] : dated(own);
    }),
    isFiltered: true,
    warnings: isCut ? [...new Set([...history.warnings, UNNAMED])] : history.warnings,
  };
}

export function firstIncidents(
  { incidents, hasMore, ...rest }: HealingHistory,
  limit: number,
): HealingHistory {
  return { incidents: incidents.slice(0, limit), hasMore: hasMore || incidents.length > limit, ...rest };
}

async function gatherLinks(peers: Peers, own: HistoryHandlers | undefined): Promise<HealingLinks> {
  const { responses, missing } = await askNodes(peers, own?.healingLinks(), (peer) =>
    peer.healingLinks.query(undefined, DEADLINE),
  );
  const reportOf = (from: string, to: string) => responses.get(from)?.links.find((link) => link.to === to);
  const linkOf = (from: string, to: string): HealingLinks['links'][number] => {
    const report = reportOf(from, to);
    return {
      from,
      to,
      state: report?.state ?? 'unknown',
      latencyMs: report?.latencyMs ?? null,
      pendingHints: report?.pendingHints ?? 0,
      hintRecords: report?.hintRecords ?? 0,
      hintBytes: report?.hintBytes ?? 0,
      repairBytes: (report?.pushedBytes ?? 0) + (reportOf(to, from)?.pulledBytes ?? 0),
    };
  };
  const { nodeIds } = peers;
  return {
    links: nodeIds.flatMap((from) => nodeIds.flatMap((to) => (to === from ? [] : linkOf(from, to)))),
    missing,
  };
}
