/** Polls the recent healing history, from which the list of problems takes outages and past corruption. */
import { api } from './api.ts';
import { useLive } from './live.ts';
import type { Observation } from './problems.ts';

const RECENT_MS = 7 * 86_400_000;
const INCIDENTS_MAX = 1000;

/** Returns the entries of the last week's incidents. Fetches nothing unless `isNeeded`. */
export function useObservations(isNeeded = true): readonly Observation[] {
  const fetchAll = async () => {
    if (!isNeeded) return [];
    const { incidents } = await api.healing.history.query({
      since: Date.now() - RECENT_MS,
      limit: INCIDENTS_MAX,
    });
    return incidents.flatMap(({ kind, loss, nodes, startedAt, entries }): Observation[] => {
      if (kind !== 'corruption' || loss === undefined) return entries;
      // A loss has no entries of its own.
      const found = { startMs: Date.parse(startedAt), isOngoing: false, isPartial: false };
      return nodes.map((node) => ({ kind: 'corruption-found', node, ...found }));
    });
  };
  return useLive(fetchAll, 5000, `${isNeeded}`).value ?? [];
}
