/** Collects the healing history and the link traffic from all nodes that respond in time. */

import { MendlogError } from '@mendlog/core';
import {
  type Incident,
  incidentsOf,
  incidentWithin,
  mergeEntries,
  withDepartures,
  withSharedDowntimes,
} from '@mendlog/core/repair';
import type { Clocks } from '../../../peers/clocks.js';
import type { PeerCalls, Peers } from '../../../peers/peers.js';
import type { LocalHandlers } from '../../../protocol/handler-types.js';
import type { HistoryHandlers } from '../../../replica/peer-handlers/history-handlers.js';
import type { HealingHistory, HealingIncident, HealingLinks } from './history-shapes.js';
import type { healing } from './procedures.js';

type Missing = HealingHistory['missing'];

interface HistoryParts {
  readonly peers: Peers;
  readonly clocks: Clocks;
}

const DEADLINE = { timeoutMs: 2000 };

const ABSENCES: Record<Missing[number]['reason'], string> = {
  down: 'is down, so its latest entries may be missing',
  'no response': 'did not respond, so its latest entries may be missing',
  'earlier release':
    'runs an earlier release, which keeps no history, so repairs of that node are not counted',
};

const UNNAMED = 'Some entries name only their first partitions, so these counts may be too low.';

/** A gateway has no `own` history. */
export function clusterHistory(parts: HistoryParts, own?: HistoryHandlers): LocalHandlers<typeof healing> {
  return {
    async history({ since, partitionId, limit }) {
      const all = await gatherHistory(parts, own, since);
      const only = (name: string) => (name === partitionId ? name : undefined);
      return firstIncidents(partitionId === undefined ? all : historyWithin(all, only), limit);
    },
    links: () => gatherLinks(parts.peers, own),
  };
}

/** Rejects with UNAVAILABLE if no node responds. */
async function gather<Response>(
  peers: Peers,
  own: Response | undefined,
  request: (peer: PeerCalls['peer']) => Promise<Response>,
): Promise<{ responses: Map<string, Response>; missing: Missing }> {
  const responses = new Map<string, Response>(own === undefined ? [] : [[peers.self, own]]);
  const ask = async (node: string): Promise<Missing> => {
    if (!peers.isAlive(node)) return [{ node, reason: 'down' }];
    if (!peers.features.has(node, 'hasHistory')) return [{ node, reason: 'earlier release' }];
    try {
      responses.set(node, await request(peers.connectionTo(node).call.peer));
      return [];
    } catch {
      return [{ node, reason: 'no response' }];
    }
  };
  const missing = (await Promise.all(peers.nodeIds.filter((node) => !responses.has(node)).map(ask))).flat();
  if (responses.size > 0) return { responses, missing };
  throw new MendlogError('UNAVAILABLE', 'no node that keeps a healing history can be reached', {
    details: { missing: peers.nodeIds },
  });
}

async function gatherHistory(
  { peers, clocks }: HistoryParts,
  own: HistoryHandlers | undefined,
  sinceMs = 0,
): Promise<HealingHistory> {
  const { responses, missing } = await gather(peers, own?.healingEntries(), (peer) =>
    peer.healingEntries.query(undefined, DEADLINE),
  );
  const merged = mergeEntries(
    new Map([...responses].map(([node, { entries }]) => [node, entries])),
    (observer) => clocks.reportsAheadMs(observer),
  );
  return {
    incidents: incidentsOf(withDepartures(withSharedDowntimes(merged, peers.voters), peers.nodeIds))
      .filter(({ startMs, durationMs }) => startMs + durationMs >= sinceMs)
      .map(dated),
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

/** Keeps the partitions to which `nameOf` gives a name. */
export function historyWithin(
  history: HealingHistory,
  nameOf: (partition: string) => string | undefined,
): HealingHistory {
  const isCut = history.incidents.some(({ entries }) =>
    entries.some(({ hasMorePartitions }) => hasMorePartitions),
  );
  return {
    ...history,
    incidents: history.incidents.flatMap((incident) => incidentWithin(incident, nameOf) ?? []).map(dated),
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
  const { responses, missing } = await gather(peers, own?.healingLinks(), (peer) =>
    peer.healingLinks.query(undefined, DEADLINE),
  );
  const reportOf = (from: string, to: string) => responses.get(from)?.links.find((link) => link.to === to);
  const linkOf = (from: string, to: string): HealingLinks['links'][number] => {
    const report = reportOf(from, to);
    const {
      latencyMs = null,
      pendingHints = 0,
      hintRecords = 0,
      hintBytes = 0,
      pushedBytes = 0,
    } = report ?? {};
    const repairBytes = pushedBytes + (reportOf(to, from)?.pulledBytes ?? 0);
    return {
      from,
      to,
      state: report?.state ?? 'unknown',
      latencyMs,
      pendingHints,
      hintRecords,
      hintBytes,
      repairBytes,
    };
  };
  const { nodeIds } = peers;
  return {
    links: nodeIds.flatMap((from) => nodeIds.flatMap((to) => (to === from ? [] : linkOf(from, to)))),
    missing,
  };
}
