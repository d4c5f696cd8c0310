/** Polls the recent healing history, from which the list of problems takes outages and repaired corruption. */
import { api } from './api.ts';
import { useLive } from './live.ts';
import type { Observation } from './problems.ts';

const RECENT_MS = 7 * 86_400_000;
const INCIDENTS_MAX = 1000;

/** Returns the entries of the last week's incidents. Fetches nothing unless `isNeeded`. */
export function useObservations(isNeeded = true): readonly Observation[] {
  const fetchAll = async () => {
    if (!isNeeded) return [];
    const { incidents } = await api().healing.history.query({
      since: Date.now() - RECENT_MS,
      limit: INCIDENTS_MAX,
    });
    return incidents.flatMap(({ entries }) => entries);
  };
  return useLive(fetchAll, 5000, `${isNeeded}`).value ?? [];
}
