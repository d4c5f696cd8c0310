/** Reads the dates of a query in a time zone. It rewrites the text, which is what replicas of any release receive. */

import type { Query } from '../filters/query.ts';
import { quote } from '../filters/query-reader.ts';
import { withPeriods } from '../filters/time-periods.ts';
import { instantOf, timeZoneNamed } from '../search/time-zone.ts';
import { parsePipeline } from './parse-pipeline.ts';

/** Replaces the dates and times in filters on `_time` by the instants that they mean in the zone. Throws BAD_REQUEST. */
export function withTimesIn(timeZone: string | undefined, text: string): string {
  if (timeZone === undefined) return text;
  const zone = timeZoneNamed(timeZone);
  let [rewritten, at] = ['', 0];
  const onTimeTerm = (term: Query, start: number, end: number): void => {
    const bounds = withPeriods(term, (ms) => instantOf(zone, ms));
    if (bounds === term || start < at) return;
    rewritten += `${text.slice(at, start)}(${textOf(bounds)}) `;
    at = end;
  };
  parsePipeline(text, { onTimeTerm });
  return rewritten + text.slice(at);
}

function textOf(bounds: Query): string {
  if (bounds.kind === 'compare') return bounds.operator + quote(bounds.value);
  return 'operands' in bounds ? bounds.operands.map(textOf).join(' ') : '';
}
