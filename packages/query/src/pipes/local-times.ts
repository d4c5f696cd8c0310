/** Reads the dates of a query in a time zone. It rewrites the text, which is what replicas of any release receive. */

import type { Query } from '../filters/query.ts';
import { quote } from '../filters/query-reader.ts';
import { withPeriods } from '../filters/time-periods.ts';
import { instantOf, offsetAt, type TimeZone, timeZoneNamed } from '../search/time-zone.ts';
import { parsePipeline } from './parse-pipeline.ts';

const DAY_MS = 86_400_000;

/** Replaces the dates and times in filters on `_time` by the instants that they mean in the zone. Throws BAD_REQUEST. */
export function withTimesIn(timeZone: string | undefined, text: string): string {
  if (timeZone === undefined) return text;
  const zone = timeZoneNamed(timeZone);
  let [rewritten, at] = ['', 0];
  const onTimeTerm = (term: Query, start: number, end: number): void => {
    const bounds = withPeriods(term, (ms) => instantsOf(zone, ms));
    const replacement = bounds === term ? undefined : textOf(bounds);
    if (replacement === undefined || start < at) return;
    rewritten += `${text.slice(at, start)}(${replacement}) `;
    at = end;
  };
  parsePipeline(text, { onTimeTerm });
  return rewritten + text.slice(at);
}

function instantsOf(zone: TimeZone, localMs: number): [number, ...number[]] {
  const firstMs = instantOf(zone, localMs);
  const secondMs = localMs - offsetAt(zone, firstMs + DAY_MS);
  return secondMs > firstMs && secondMs + offsetAt(zone, secondMs) === localMs
    ? [firstMs, secondMs]
    : [firstMs];
}

/** Returns undefined unless all terms are comparisons. */
function textOf(bounds: Query): string | undefined {
  if (bounds.kind === 'compare') return bounds.operator + quote(bounds.value);
  if (bounds.kind !== 'and' && bounds.kind !== 'or') return undefined;
  const texts = bounds.operands.map(textOf);
  if (texts.includes(undefined)) return undefined;
  return bounds.kind === 'and' ? texts.join(' ') : `(${texts.join(' OR ')})`;
}
