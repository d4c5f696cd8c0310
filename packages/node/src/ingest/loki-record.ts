/**
 * Converts Loki entries to JSON. A line that is a JSON object keeps its text, so that its fields are queried as
 * if it had come by any other route, and gains the entry's time, labels and metadata. Any other line becomes
 * the field `message`.
 */

import { type LogEvent, partitionFrom } from './events.js';
import { fieldOf, isoTimeOf, member, objectJson } from './json-text.js';

export interface Stream {
  readonly partition: string;
  /** As JSON. */
  readonly labels: string;
}

interface Entry {
  readonly nanoseconds: unknown;
  readonly line: string;
  readonly metadata: unknown;
}

/** The fields that search reads an event's time from. */
const TIME_FIELDS = ['time', 'timestamp', '@timestamp'];
const PARTITION_LABELS = ['service_name', 'app', 'job'];

export function streamOf(labels: unknown, partition: string | undefined): Stream {
  return {
    partition: partition ?? partitionFrom(PARTITION_LABELS.map((name) => fieldOf(labels, name))),
    labels: JSON.stringify(labels),
  };
}

export function lokiEvent({ partition, labels }: Stream, { nanoseconds, line, metadata }: Entry): LogEvent {
  const time = JSON.stringify(isoTimeOf(nanoseconds));
  const fields = fieldsOf(line);
  const isFree = (name: string) => fields === undefined || !Object.hasOwn(fields, name);
  const freeName = (name: string): string => (isFree(name) ? name : freeName(`_${name}`));
  const timeMember = member(TIME_FIELDS.find(isFree) ?? freeName('time'), time);
  const added =
    member(freeName('metadata'), JSON.stringify(metadata ?? {})) + member(freeName('labels'), labels);
  const own =
    fields === undefined
      ? `${timeMember},"message":${JSON.stringify(line)}`
      : `,${line
          .trim()
          .slice(1, -1)
          .replace(/\p{Surrogate}/gu, (unit) => JSON.stringify(unit).slice(1, -1))}${timeMember}`;
  return { partition, value: objectJson(own, added) };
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
