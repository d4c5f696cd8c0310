/** The parts of a query whose meaning depends on a time zone. */
import { parsePipeline, withTimesIn } from '@mendlog/query';

/** Every zone's offset is a multiple of this. */
const QUARTER_HOUR_MS = 900_000;

/** Whether the query compares `_time` with a date or time that has no offset. An invalid query does not. */
export function hasDates(query: string): boolean {
  try {
    return withTimesIn('UTC', query) !== withTimesIn('+00:01', query);
  } catch {
    return false;
  }
}

/** Whether the query has time buckets that start at different instants in different zones. */
export function hasLocalBuckets(query: string): boolean {
  try {
    return parsePipeline(query)
      .pipes.flatMap((pipe) => (pipe.kind === 'stats' ? pipe.keys : []))
      .some((key) => key.kind === 'time' && QUARTER_HOUR_MS % key.step !== 0);
  } catch {
    return false;
  }
}

/** Replaces the query's dates by the instants that they mean in the zone, so that every call reads them alike. */
export function withDatesIn(zone: string, query: string): string {
  return hasDates(query) ? withTimesIn(zone, query) : query;
}
