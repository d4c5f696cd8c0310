/**
 * Warns about records that have no readable time of their own and fall back to their write time, and about times that
 * are read in the wrong time zone.
 */

import { itemAt, readFrame } from '@mendlog/core';
import {
  ALL_TIME,
  type Hit,
  type Query,
  reportingFormat,
  splitPipeline,
  subqueriesIn,
  type TimeTally,
  termsIn,
  timeZoneNamed,
  zoneWarning,
} from '@mendlog/query';
import type { Answer, Inquiry } from './answer.ts';
import type { Evidence } from './evidence.ts';

const UNTIMED = '_time_fallback:*';
/** A filter for records whose time has no known zone. See `CompiledFormat.reports` for the bits of `_fit`. */
const ZONE_UNKNOWN = '_fit:>=8';
/**
 * A filter for records that state a time, readable or not. A partition without such records needs no warning, because
 * its user expects write times.
 */
const STATES_TIME = 'NOT _time_fallback:missing';
/**
 * The allowance for delivery delay. A time range that ends this close to the present is expected to miss records that
 * are still in transit, and gets no warning.
 */
const DELIVERY_MS = 60_000;

/** Counts a page's matches by partition and by the source of their time. A partition may have several tallies. */
export async function talliesOf(evidence: Evidence, hits: readonly Hit[]): Promise<TimeTally[]> {
  const [tallies, doubtful]: [TimeTally[], Hit[]] = [[], []];
  for (const hit of hits) {
    const partition = evidence.scope.shownName(hit.partition);
    if (hit.eventTimeMs === readFrame(hit.frame).timeMs) doubtful.push(hit);
    else tallies.push({ partition, stated: 1, missing: 0, unreadable: 0 });
  }
  if (doubtful.length === 0) return tallies;
  return [...tallies, ...(await evidence.aggregate('* | count()', doubtful)).tallies];
}

/** Warns if records in the result use their write time because they have no readable time of their own. */
export async function untimedWarnings({ evidence, pipeline, tallies, isPartial }: Answer): Promise<string[]> {
  const sum = (kind: Exclude<keyof TimeTally, 'partition'>) =>
    tallies.reduce((all, one) => all + one[kind], 0);
  const [stated, unreadable] = [sum('stated'), sum('unreadable')];
  const untimed = sum('missing') + unreadable;
  if (untimed === 0 || termsOn('_time_fallback', termsIn(pipeline)).length > 0) return [];
  const names = new Set(tallies.flatMap((one) => (one.missing + one.unreadable > 0 ? one.partition : [])));
  const partitions = evidence.partitions.filter((partition) =>
    names.has(evidence.scope.shownName(partition)),
  );
  if (stated + unreadable === 0 && (await evidence.sampled(STATES_TIME, partitions)).length === 0) return [];
  const count = `${untimed} of ${untimed + stated}${isPartial ? ' on this page' : ''}`;
  const place = partitions.length === 0 ? '' : ` (in ${evidence.list(partitions)})`;
  const remedy =
    unreadable > 0
      ? 'to see the times that were not understood, run mendlog inspect'
      : `${UNTIMED} finds them; if they are stack traces from mendlog append, give it --multiline auto`;
  return [`records without a time of their own have their write time: ${count}${place}; ${remedy}`];
}

/**
 * Warns if the time range may miss records that have no time of their own and were written after its end. A line is
 * written after its event, so only the end of a range can cut it off.
 */
export async function missedWarnings(inquiry: Inquiry): Promise<string[]> {
  const { evidence, text, pipeline, tallies, partitions } = inquiry;
  const terms = termsOn('_time', termsIn(pipeline));
  const nowMs = evidence.scope.nowMs;
  const endMs = Math.min(evidence.scope.window.toMs, ...terms.map((term) => endOf(term, nowMs)));
  if (endMs >= nowMs - DELIVERY_MS) return [];
  const window = { fromMs: endMs + 1, toMs: ALL_TIME.toMs };
  const later = partitions.filter(
    (partition) => (evidence.samples.get(partition)?.writtenMs ?? Infinity) > endMs,
  );
  // An empty result is worth a longer search.
  const isRecent = tallies.length > 0;
  const untimed = await evidence.find(UNTIMED, later, { window, isRecent });
  const mixed = await evidence.find(STATES_TIME, untimed, { isRecent });
  const filter = terms.length === 0 && subqueriesIn(pipeline).length === 0 ? splitPipeline(text)[0] : '*';
  const missed = await evidence.find(`${filter} | filter ${UNTIMED}`, mixed, { window, isRecent });
  if (missed.length === 0) return [];
  return [
    `this time range may miss records of ${evidence.list(missed)} that have no time of their own and were written after it; to find them, query ${UNTIMED} without a time range`,
  ];
}

function termsOn(field: string, terms: readonly Query[]): Query[] {
  return terms.filter((term) => 'field' in term && term.field === field);
}

/** The latest time that a term on `_time` selects. */
function endOf(term: Query, nowMs: number): number {
  if (term.kind === 'range' && term.of === 'age') return nowMs - term.low;
  if (term.kind === 'compare' && !term.operator.startsWith('>'))
    return completed(term.value, '0000-01-01T00:00:00Z');
  return term.kind === 'text' ? completed(term.text, '0000-12-31T23:59:59Z') : Infinity;
}

/** Parses a truncated ISO time to milliseconds, taking the omitted parts from the template `rest`. */
function completed(start: string, rest: string): number {
  return Date.parse(start + rest.slice(start.length)) || Date.parse(start) || Infinity;
}

export async function zoneWarnings({ evidence }: Answer): Promise<string[]> {
  const { scope, samples, partitions } = evidence;
  const [warnings, unsettled]: [string[], string[]] = [[], []];
  for (const { frames } of partitions.flatMap((partition) => samples.get(partition) ?? [])) {
    await scope.pace();
    const reading = scope.readingOf(frames.partition);
    const { positions, timesMs } = evidence.match('*', frames);
    // Parse the times again in another zone. Those that change do not state their own zone.
    const elsewhere = evidence.match('*', frames, {
      reading: { ...reading, ...timeZoneNamed('+00:01') },
    }).timesMs;
    const leadsMs = [...timesMs].flatMap((timeMs, i) =>
      timeMs === elsewhere[i] ? [] : timeMs - readFrame(itemAt(frames, positions[i] ?? 0)).timeMs,
    );
    const warning = zoneWarning(scope.shownName(frames.partition), reading.name, leadsMs);
    if (warning !== undefined) warnings.push(warning);
    else if (leadsMs.length > 0 && reading.changes.length === 0) {
      const reporting = { ...reading, format: reportingFormat(reading.format) };
      if (evidence.match(ZONE_UNKNOWN, frames, { reading: reporting }).positions.length > 0)
        unsettled.push(frames.partition);
    }
  }
  if (unsettled.length > 0)
    warnings.push(
      `recent lines in ${evidence.list(unsettled)} state no zone, and were collected too late to tell it, so they are read as UTC; set the zone with mendlog partitions update --time-zone`,
    );
  return warnings;
}
