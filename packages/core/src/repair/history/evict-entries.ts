/**
 * Chooses the entries that a full healing history keeps. It keeps whole incidents: first the ongoing and the newest,
 * and then the most serious.
 */
import { type EntryKind, endOf, type HistoryEntry } from './entries.ts';
import { groupEntries } from './group-entries.ts';

const DAY_MS = 86_400_000;
/** The extra weight of an entry of GRAVE_KINDS. One record weighs 1, and one second of an outage weighs 10. */
const GRAVE = 100_000;
const ROUTINE: readonly EntryKind[] = ['read-repair', 'difference-found', 'stepped-aside', 'replicas-equal'];
const GRAVE_KINDS: readonly EntryKind[] = [
  'corruption-found',
  'corruption-repaired',
  'recovery',
  'hints-dropped',
  'records-erased',
];

/** Returns the IDs of the entries to keep. IDs are used because one entry may be split among several incidents. */
export function entriesToKeep(
  entries: readonly HistoryEntry[],
  countMax: number,
  nowMs: number,
): Set<string> {
  const newestFirst = groupEntries(entries).reverse();
  const kept = new Set(entries.filter(({ isOngoing }) => isOngoing).map(({ id }) => id));
  const keep = (incidents: readonly HistoryEntry[][], sizeMax: number): void => {
    for (const incident of incidents)
      if (kept.size + incident.length <= sizeMax) for (const entry of incident) kept.add(entry.id);
  };
  keep(
    newestFirst.filter((incident) => incident.some(({ isOngoing }) => isOngoing)),
    countMax,
  );
  keep(newestFirst, countMax / 3);
  const weighed = newestFirst.map((incident) => ({
    incident,
    weight: Math.max(...incident.map((entry) => weightOf(entry, nowMs))),
  }));
  keep(
    weighed.sort((a, b) => b.weight - a.weight).map(({ incident }) => incident),
    countMax,
  );
  return kept;
}

/** How much an entry is worth keeping. The weight halves every week. */
function weightOf(entry: HistoryEntry, nowMs: number): number {
  const { kind, records, durationMs } = entry;
  if (ROUTINE.includes(kind)) return 0;
  const weight =
    1 + records + (kind === 'node-down' ? durationMs / 100 : 0) + (GRAVE_KINDS.includes(kind) ? GRAVE : 0);
  return weight / 2 ** (Math.max(0, nowMs - endOf(entry)) / (7 * DAY_MS));
}
