/** Combines the entries of several nodes, which hold copies of one another's and may contradict one another. */

import { isDowntime } from './downtimes.ts';
import {
  awaitingVerification,
  endOf,
  type HistoryEntry,
  isVerification,
  NO_COUNTS,
  NODE_LEFT,
  ofKind,
  shifted,
} from './entries.ts';

/**
 * Merges the nodes' histories, keeping the newest revision of each entry. `responses` has the entries of each node that
 * responded. `aheadMs` returns how far an observer's clock is ahead, which is subtracted from its times.
 */
export function mergeEntries(
  responses: ReadonlyMap<string, readonly HistoryEntry[]>,
  aheadMs: (observer: string) => number = () => 0,
): HistoryEntry[] {
  const newest = new Map<string, HistoryEntry>();
  for (const entry of [...responses.values()].flat()) {
    const { revision = -1 } = newest.get(entry.id) ?? {};
    if (entry.revision < revision || (entry.revision === revision && !entry.isOngoing)) continue;
    const isRunning = entry.kind === 'node-down' && entry.isOngoing && responses.has(entry.node);
    newest.set(entry.id, isRunning ? { ...entry, reason: 'unreachable' } : entry);
  }
  const entries = [...newest.values()].map((entry) => shifted(entry, -aheadMs(entry.observer)));
  const outages = Map.groupBy(
    ofKind(entries, 'node-down').filter((entry) => !isDowntime(entry)),
    ({ node }) => node,
  );
  const sightings = (node: string, during: HistoryEntry): HistoryEntry[] =>
    outages.get(node)?.filter((other) => other.startMs <= endOf(during) && endOf(other) >= during.startMs) ??
    [];
  // A node that is cut off sees all others as down. Drop such an entry if more observers have lost contact with its
  // observer than with the node that it is about.
  return entries.filter((entry) => {
    if (entry.reason !== 'unreachable') return true;
    const [against, about] = [sightings(entry.observer, entry), sightings(entry.node, entry)];
    const longestMs = Math.max(...[...against, ...about].map(({ durationMs }) => durationMs));
    return witnessesIn(against, longestMs) <= witnessesIn(about, longestMs);
  });
}

/** Counts the observers, except those that saw far less than the longest outage, as one does that wakes from a freeze. */
function witnessesIn(sightings: readonly HistoryEntry[], longestMs: number): number {
  const byObserver = [...Map.groupBy(sightings, ({ observer }) => observer).values()];
  return byObserver.filter((own) => own.reduce((ms, one) => ms + one.durationMs, 0) >= longestMs / 4).length;
}

/**
 * Continues the outages of the nodes that are `down` now. An observer that stops cuts its entry short, although the
 * outage lasts until the node shows a sign of life.
 */
export function withOpenOutages(
  entries: readonly HistoryEntry[],
  down: readonly string[],
  nowMs: number,
): HistoryEntry[] {
  const isOutage = ({ kind, isOngoing }: HistoryEntry): boolean => kind === 'node-down' && !isOngoing;
  const showsAlive = (entry: HistoryEntry, node: string): boolean =>
    entry.observer === node ||
    (entry.node === node && (isVerification(entry) || (isOutage(entry) && !entry.isPartial)));
  const aliveMs = new Map(
    down.map((node) => [node, Math.max(...entries.filter((entry) => showsAlive(entry, node)).map(endOf))]),
  );
  return entries.map((entry) =>
    isOutage(entry) &&
    entry.isPartial &&
    entry.startMs >= (aliveMs.get(entry.node) ?? Number.POSITIVE_INFINITY)
      ? { ...entry, isOngoing: true, durationMs: Math.max(entry.durationMs, nowMs - entry.startMs) }
      : entry,
  );
}

/**
 * Adds a stand-in `replicas-equal` entry for each awaited comparison by or with a node that has left the cluster, so
 * that the incident does not stay unverified forever.
 */
export function withDepartures(entries: readonly HistoryEntry[], members: readonly string[]): HistoryEntry[] {
  const ends = awaitingVerification(entries)
    .filter(({ observer, node }) => !members.includes(observer) || !members.includes(node))
    .map(
      (last): HistoryEntry => ({
        ...last,
        ...NO_COUNTS,
        id: `${last.id}-end`,
        revision: Number.MAX_SAFE_INTEGER,
        kind: 'replicas-equal',
        reason: NODE_LEFT,
        startMs: endOf(last),
        durationMs: 0,
        isOngoing: false,
        events: 0,
      }),
    );
  return [...entries, ...ends];
}
