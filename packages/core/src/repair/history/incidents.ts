/** Builds the incidents that operators see in the healing history. An incident is derived entirely from its entries. */
import {
  ENTRY_PARTITIONS_MAX,
  type EntryKind,
  endOf,
  type HistoryEntry,
  isDelivery,
  isVerification,
  isVerified,
  needsVerification,
  ofKind,
  totalOf,
} from './entries.ts';
import { groupEntries } from './group-entries.ts';
import { entrySentence, incidentSentences } from './sentences.ts';

export const INCIDENT_KINDS = [
  'outage',
  'recovery',
  'stepped-aside',
  'divergence',
  'corruption',
  'damage',
  'pause',
  'erasure',
] as const;
export const INCIDENT_STATUSES = ['ongoing', 'unverified', 'equal', 'ended', 'lost'] as const;

export interface Incident {
  id: string;
  kind: (typeof INCIDENT_KINDS)[number];
  status: (typeof INCIDENT_STATUSES)[number];
  summary: string;
  nodes: string[];
  partitions: string[];
  hasMorePartitions: boolean;
  startMs: number;
  durationMs: number;
  equalMs: number | null;
  records: number;
  bytes: number;
  repairedBy: Record<'hints' | 'readRepair' | 'merkle' | 'replacement', number>;
  entries: (HistoryEntry & { readonly summary: string })[];
}

/** Maps entry kinds to incident kinds. The first entry kind in this list that an incident contains decides its kind. */
const CAUSES: readonly (readonly [EntryKind, Incident['kind']])[] = [
  ['recovery', 'recovery'],
  ['node-down', 'outage'],
  ['writes-refused', 'outage'],
  ['stepped-aside', 'stepped-aside'],
  ['corruption-found', 'corruption'],
  ['corruption-repaired', 'corruption'],
  ['repair-paused', 'pause'],
  ['records-erased', 'erasure'],
];

/** Groups entries into incidents and describes each. Ongoing incidents come first, and then the newest. */
export function incidentsOf(entries: readonly HistoryEntry[]): Incident[] {
  const rank = (group: readonly HistoryEntry[]): number => (group.some(({ isOngoing }) => isOngoing) ? 0 : 1);
  return groupEntries(entries)
    .reverse()
    .sort((a, b) => rank(a) - rank(b))
    .map(describe);
}

/**
 * Restricts an incident to the partitions for which `nameOf` returns a name, and renames them to it. Entries that
 * concern all partitions, such as outages and pauses, are kept. Returns undefined if nothing is left.
 */
export function incidentWithin(
  incident: { readonly entries: readonly HistoryEntry[] },
  nameOf: (partition: string) => string | undefined,
): Incident | undefined {
  const entries = incident.entries.flatMap((entry) => {
    if (entry.partitions.length === 0) return entry;
    const partitions = entry.partitions.flatMap((count) => {
      const partitionId = nameOf(count.partitionId);
      return partitionId === undefined ? [] : { ...count, partitionId };
    });
    if (partitions.length === 0) return [];
    // Hide the number of events if it includes other partitions, since it would reveal their activity.
    const events = partitions.length < entry.partitions.length || entry.hasMorePartitions ? 1 : entry.events;
    return {
      ...entry,
      partitions,
      events,
      revision: 0,
      records: totalOf(partitions),
      bytes: totalOf(partitions, 'bytes'),
    };
  });
  return entries.every(({ kind }) => kind === 'replicas-equal') ? undefined : describe(entries);
}

function describe(entries: readonly HistoryEntry[]): Incident {
  const proof = entries.filter(isVerification);
  const events = entries.filter(({ kind }) => kind !== 'replicas-equal');
  const startMs = Math.min(...events.map((entry) => entry.startMs));
  const partitions = [
    ...new Set(events.flatMap((entry) => entry.partitions.map(({ partitionId }) => partitionId))),
  ];
  const affected = events.filter(({ kind }) => kind !== 'difference-found');
  const by = (kind: EntryKind): number => totalOf(ofKind(events, kind));
  return {
    id: events[0]?.id ?? '',
    kind: CAUSES.find(([cause]) => events.some(({ kind }) => kind === cause))?.[1] ?? 'divergence',
    status: statusOf(entries),
    summary: incidentSentences(entries),
    nodes: [...new Set((affected.length > 0 ? affected : events).map(({ node }) => node))].sort(),
    partitions: partitions.sort().slice(0, ENTRY_PARTITIONS_MAX),
    hasMorePartitions:
      partitions.length > ENTRY_PARTITIONS_MAX || events.some((entry) => entry.hasMorePartitions),
    startMs,
    durationMs: Math.max(...events.map(endOf)) - startMs,
    equalMs: isVerified(entries) ? Math.max(...proof.map(endOf)) : null,
    records: totalOf(events.filter(isDelivery)),
    bytes: totalOf(events.filter(isDelivery), 'bytes'),
    repairedBy: {
      hints: by('hints-replayed'),
      readRepair: by('read-repair'),
      merkle: by('merkle-repair'),
      replacement: by('corruption-repaired'),
    },
    entries: entries.map((entry) => ({ ...entry, summary: entrySentence(entry) })),
  };
}

function statusOf(entries: readonly HistoryEntry[]): Incident['status'] {
  const isReplaced = entries.some(isDelivery);
  if (entries.some(({ reason, isOngoing }) => reason === 'lost' && (isOngoing || !isReplaced))) return 'lost';
  if (entries.some(({ isOngoing }) => isOngoing)) return 'ongoing';
  if (isVerified(entries)) return 'equal';
  const hasNoReplicas = entries.some(({ kind, reason }) => kind === 'replicas-equal' || reason === 'removed');
  return entries.some(needsVerification) && !hasNoReplicas ? 'unverified' : 'ended';
}
