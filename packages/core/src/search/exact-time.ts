/** Formats the time bounds of a search for its JSON calls. */

const LAST_DATE_MS = Date.parse('9999-12-31T23:59:59.999Z');
const FIRST_DATE_MS = Date.parse('0000-01-01T00:00:00Z');

/** Returns an ISO date, because a node takes some numbers for seconds or microseconds. */
export function exactTime(timeMs: number | undefined): string | undefined {
  if (timeMs === undefined) return undefined;
  return new Date(Math.min(Math.max(timeMs, FIRST_DATE_MS), LAST_DATE_MS)).toISOString();
}
