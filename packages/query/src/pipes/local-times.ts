/** Reads the dates of a query in a time zone. It rewrites the text, which is what replicas of any release receive. */

import { UNITS_MS } from '@mendlog/core';
import type { Query } from '../filters/query.ts';
import { quote } from '../filters/query-reader.ts';
import { withPeriods } from '../filters/time-periods.ts';
import { instantOf, offsetAt, type TimeZone, timeZoneNamed } from '../search/time-zone.ts';
import { parseOnce } from './parse-pipeline.ts';

/** Replaces the dates and times in filters on `_time` by the instants that they mean in the zone. Throws BAD_REQUEST. */
export function withTimesIn(timeZone: string | undefined, text: string): string {
  if (timeZone === undefined) return text;
  const zone = timeZoneNamed(timeZone);
  let [rewritten, at] = ['', 0];
  for (const { term, start, end } of parseOnce(text).timeTerms) {
    const bounds = withPeriods(term, (ms) => instantsOf(zone, ms));
    const replacement = bounds === term ? undefined : textOf(bounds);
    if (replacement === undefined || start < at) continue;
    rewritten += `${text.slice(at, start)}(${replacement}) `;
    at = end;
  }
  return rewritten + text.slice(at);
}

function instantsOf(zone: TimeZone, localMs: number): [number, ...number[]] {
  const firstMs = instantOf(zone, localMs);
  const secondMs = localMs - offsetAt(zone, firstMs + UNITS_MS.d);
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
