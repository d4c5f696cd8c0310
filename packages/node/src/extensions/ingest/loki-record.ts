/**
 * Converts Loki entries to JSON. A line that is a JSON object keeps its text, so that its fields are queried as
 * if it had come by any other route, and gains the entry's time, labels and metadata. Any other line becomes
 * the field `message`.
 */

import { z } from 'zod';
import { isoTimeOf } from '../../common/iso-time.ts';
import { type LogEvent, partitionFrom } from './events.ts';
import { fieldOf, member, objectJson } from './json-text.ts';

export interface Stream {
  readonly partition: string;
  /** The stream's labels, as JSON text. */
  readonly labels: string;
}

interface Entry {
  readonly nanoseconds: unknown;
  readonly line: string;
  readonly metadata: unknown;
}

/** The fields that search reads an event's time from. */
const TIME_FIELDS = ['time', 'timestamp', '@timestamp'];
const Rfc3339 = z.iso.datetime({ offset: true });
const PARTITION_LABELS = ['service_name', 'app', 'job'];

export function streamOf(labels: unknown, partition: string | undefined): Stream {
  return {
    partition: partition ?? partitionFrom(PARTITION_LABELS.map((name) => fieldOf(labels, name))),
    labels: JSON.stringify(labels),
  };
}

export function lokiEvent({ partition, labels }: Stream, { nanoseconds, line, metadata }: Entry): LogEvent {
  const time = JSON.stringify(timeOfEntry(String(nanoseconds)));
  const warning =
    time === undefined && !/^0?$/.test(String(nanoseconds ?? ''))
      ? 'a timestamp is invalid, and was ignored'
      : undefined;
  const fields = fieldsOf(line);
  const isFree = (name: string) => fields === undefined || !Object.hasOwn(fields, name);
  const freeName = (name: string): string => (isFree(name) ? name : freeName(`_${name}`));
  const timeMember = member(TIME_FIELDS.find(isFree) ?? freeName('time'), time);
  const added =
    member(freeName('metadata'), JSON.stringify(metadata ?? {})) + member(freeName('labels'), labels);
  const own =
    fields === undefined
      ? `,"message":${JSON.stringify(line)}`
      : `,${line
          .trim()
          .slice(1, -1)
          .replace(/\p{Surrogate}/gu, (unit) => JSON.stringify(unit).slice(1, -1))}`;
  // A search uses the first time field of a record. Put the entry's timestamp first unless the line is JSON without a
  // zoneless time, because the sender knows the zone that a line omits.
  const isTimeFirst = fields === undefined || TIME_FIELDS.some((name) => isLocalTime(fieldOf(fields, name)));
  return { partition, value: objectJson(isTimeFirst ? timeMember + own : own + timeMember, added), warning };
}

function isLocalTime(value: unknown): boolean {
  return typeof value === 'string' && /^\d{4}-\d\d-\d\d(?:[T ][\d:.,]+ ?)?$|^20\d{12}$/i.test(value);
}

/**
 * Converts an entry's timestamp to ISO 8601, or returns undefined if it is invalid. Besides Unix nanoseconds, it
 * accepts RFC 3339 and, as a search does, seconds, milliseconds and microseconds from 1973 on.
 */
function timeOfEntry(stamp: string): string | undefined {
  const [, whole, fraction = ''] = /^([1-9]\d{8,19})(?:\.(\d+))?$/.exec(stamp) ?? [];
  if (whole === undefined)
    return Rfc3339.safeParse(stamp).success && Date.parse(stamp) >= 0 ? stamp : undefined;
  const digits = 18 + (whole.length % 3);
  return isoTimeOf((whole + fraction).padEnd(digits, '0').slice(0, digits));
}

/** Parses a line that is a JSON object with at least one field. */
function fieldsOf(line: string): object | undefined {
  if (!/^\s*\{\s*"/.test(line)) return undefined;
  try {
    return JSON.parse(line);
  } catch {
    return undefined;
  }
}
