/** How the timeline labels and places incidents. */
import type { Responses } from '../../api.ts';

export type Incident = Responses['healing']['history']['incidents'][number];

const MECHANISMS = [
  { key: 'hints', name: 'Hints' },
  { key: 'readRepair', name: 'Read repair' },
  { key: 'merkle', name: 'Merkle repair' },
  { key: 'replacement', name: 'Corruption repair' },
] as const;

export const OUTCOMES: Readonly<Record<Incident['status'], { tone: string; text: string }>> = {
  ongoing: { tone: 'warn', text: 'ongoing' },
  unverified: { tone: 'warn', text: 'not verified yet' },
  equal: { tone: 'good', text: 'healed' },
  ended: { tone: 'neutral', text: 'ended' },
  lost: { tone: 'bad', text: 'no intact copy' },
};

/** The mechanisms that delivered records. */
export function workOf({ repairedBy }: Pick<Incident, 'repairedBy'>) {
  return MECHANISMS.map((one) => ({ ...one, records: repairedBy[one.key] })).filter(
    ({ records }) => records > 0,
  );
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
