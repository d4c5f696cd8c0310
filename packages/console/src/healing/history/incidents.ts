/** Labels, filters and lays out the incidents of the healing timeline. */
import type { Responses } from '../../api.ts';
import { few } from '../../format-numbers-and-times.ts';
import { type Loss, lossIn, withLocalTimes } from '../../losses.ts';

export type Incident = Responses['healing']['history']['incidents'][number];

const MECHANISMS = [
  { key: 'hints', name: 'Hints' },
  { key: 'readRepair', name: 'Read repair' },
  { key: 'merkle', name: 'Merkle repair' },
  { key: 'replacement', name: 'Corruption repair' },
] as const;

const OUTCOMES: Readonly<Record<Incident['status'], { tone: string; text: string }>> = {
  ongoing: { tone: 'warn', text: 'ongoing' },
  unverified: { tone: 'warn', text: 'unverified' },
  equal: { tone: 'good', text: 'healed' },
  ended: { tone: 'neutral', text: 'ended' },
  lost: { tone: 'bad', text: 'no intact copy' },
};

/**
 * Returns an incident's badge and summary, and whether to draw its bar of repaired records. An unacknowledged data loss
 * is described only in the page's banner, and no incident of its partitions is shown as healed.
 */
export function outcomeOf(
  {
    status,
    summary,
    loss,
    nodes,
    partitions,
  }: Pick<Incident, 'status' | 'summary' | 'loss' | 'nodes' | 'partitions'>,
  losses: readonly Loss[],
) {
  const isAffected = partitions.some((name) => lossIn(losses, name));
  const outcome = {
    ...OUTCOMES[isAffected && status === 'equal' ? 'ended' : status],
    summary: withLocalTimes(summary),
    hasBar: !isAffected && status !== 'lost',
  };
  if (status === 'lost' && (loss ? losses.length > 0 : isAffected))
    return { ...outcome, summary: `${few(nodes)} found the loss that is described above.` };
  return loss?.status === 'acknowledged' ? { ...outcome, text: 'loss acknowledged' } : outcome;
}

type Entry = Pick<Incident['entries'][number], 'kind' | 'node' | 'startMs' | 'durationMs'>;

const INCIDENTS_IN_VIEW = 4;
const BRIEF_MS = 60_000;
const ROUTINE: readonly Entry['kind'][] = ['node-down', 'stepped-aside', 'repair-paused', 'replicas-equal'];

/**
 * Returns the incidents to hide by default: brief pauses and restarts of one node at a time that needed no repair. Returns none
 * unless they could push other incidents out of view.
 */
export function minorOf<One extends { status: Incident['status']; entries: readonly Entry[] }>(
  incidents: readonly One[],
): One[] {
  const outages = incidents.flatMap(({ entries }) => entries.filter(({ kind }) => kind === 'node-down'));
  const meetsAnotherOutage = ({ kind, node, startMs, durationMs }: Entry) =>
    kind === 'node-down' &&
    outages.some(
      (other) =>
        other.node !== node &&
        other.startMs < startMs + durationMs &&
        startMs < other.startMs + other.durationMs,
    );
  const minor = incidents.filter(
    ({ status, entries }) =>
      (status === 'equal' || status === 'ended') &&
      // Incidents of damage or data loss have no entries, and are never minor.
      entries.length > 0 &&
      !entries.some(meetsAnotherOutage) &&
      entries.every(({ kind, durationMs }) => ROUTINE.includes(kind) && durationMs < BRIEF_MS),
  );
  return incidents.length > INCIDENTS_IN_VIEW && minor.length < incidents.length ? minor : [];
}

/** Returns the repair mechanisms that delivered records in an incident, each with its count. */
export function workOf({ repairedBy }: Pick<Incident, 'repairedBy'>) {
  return MECHANISMS.map((one) => ({ ...one, records: repairedBy[one.key] })).filter(
    ({ records }) => records > 0,
  );
}

/** Counts the missed records that have not arrived yet, so that the bar of an unfinished repair is not drawn full. */
export function outstandingOf({ status, entries, records }: Incident): number {
  if (status !== 'ongoing' && status !== 'unverified') return 0;
  const missed = entries.reduce((sum, entry) => sum + (entry.kind === 'hints-stored' ? entry.records : 0), 0);
  return Math.max(0, missed - records);
}

/** Adds each span's `left` and `width`, in percent of a time axis that covers all the spans. */
export function placed<Span extends { startMs: number; durationMs: number }>(spans: readonly Span[]) {
  const firstMs = Math.min(...spans.map(({ startMs }) => startMs));
  const totalMs = Math.max(1, ...spans.map(({ startMs, durationMs }) => startMs + durationMs - firstMs));
  return spans.map((span) => ({
    ...span,
    left: (100 * (span.startMs - firstMs)) / totalMs,
    width: (100 * span.durationMs) / totalMs,
  }));
}
