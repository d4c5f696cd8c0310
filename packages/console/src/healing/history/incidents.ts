/** How the timeline labels and places incidents. */
import type { Responses } from '../../api.ts';
import { few } from '../../format-numbers-and-times.ts';
import { type LossReport, lossIn } from '../../losses.ts';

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

/** An open loss is stated only in the verdict, and no incident of its partitions looks healed. */
export function outcomeOf(
  {
    status,
    summary,
    loss,
    nodes,
    partitions,
  }: Pick<Incident, 'status' | 'summary' | 'loss' | 'nodes' | 'partitions'>,
  losses: readonly LossReport[],
) {
  const isAffected = partitions.some((name) => lossIn(losses, name));
  const outcome = {
    ...OUTCOMES[isAffected && status === 'equal' ? 'ended' : status],
    summary,
    hasBar: !isAffected && status !== 'lost',
  };
  if (status === 'lost' && (loss ? losses.length > 0 : isAffected))
    return { ...outcome, summary: `${few(nodes)} found the loss that is described above.` };
  return loss?.status === 'acknowledged' ? { ...outcome, text: 'loss acknowledged' } : outcome;
}

type Entry = Incident['entries'][number];

const INCIDENTS_IN_VIEW = 4;
const BRIEF_MS = 60_000;
const ROUTINE: readonly Entry['kind'][] = ['node-down', 'stepped-aside', 'repair-paused', 'replicas-equal'];

/** Brief restarts and pauses that needed no repair, if they would push other incidents out of view. */
export function minorOf<
  One extends { status: Incident['status']; entries: readonly Pick<Entry, 'kind' | 'durationMs'>[] },
>(incidents: readonly One[]): One[] {
  const minor = incidents.filter(
    ({ status, entries }) =>
      (status === 'equal' || status === 'ended') &&
      // Damage and losses have no entries.
      entries.length > 0 &&
      entries.every(({ kind, durationMs }) => ROUTINE.includes(kind) && durationMs < BRIEF_MS),
  );
  return incidents.length > INCIDENTS_IN_VIEW && minor.length < incidents.length ? minor : [];
}

/** The mechanisms that delivered records. */
export function workOf({ repairedBy }: Pick<Incident, 'repairedBy'>) {
  return MECHANISMS.map((one) => ({ ...one, records: repairedBy[one.key] })).filter(
    ({ records }) => records > 0,
  );
}

/** Missed records that have not arrived, so that the bar of an unfinished repair is not full. */
export function outstandingOf({ status, entries, records }: Incident): number {
  if (status !== 'ongoing' && status !== 'unverified') return 0;
  const missed = entries.reduce((sum, entry) => sum + (entry.kind === 'hints-stored' ? entry.records : 0), 0);
  return Math.max(0, missed - records);
}

/** Places spans on an axis that covers them all, in percent. */
export function placed<Span extends { startMs: number; durationMs: number }>(spans: readonly Span[]) {
  const firstMs = Math.min(...spans.map(({ startMs }) => startMs));
  const totalMs = Math.max(1, ...spans.map(({ startMs, durationMs }) => startMs + durationMs - firstMs));
  return spans.map((span) => ({
    ...span,
    left: (100 * (span.startMs - firstMs)) / totalMs,
    width: (100 * span.durationMs) / totalMs,
  }));
}
