/**
 * Prints one record per line:
 *
 *   --json       {"version":"7-0k3v9x2m7q1ab","id":7,"time":"2026-11-24T12:00:00.000Z","value":"hello"}
 *   in a pipe    version, time, key and value as JSON, separated by tabs
 *   a terminal   id, local time, key and value, with control characters escaped
 *   --raw        the value alone, unquoted
 *   --format     the value alone, as stored
 *
 * A search hit also has its partition and event time: last in a pipe, first on a terminal. So has a record of
 * a tail over several partitions, without an event time.
 */
import { OutputLines } from '../terminal/output-lines.ts';
import { safeJson, safeText } from '../terminal/terminal-text.ts';
import { lineIn } from './field-envelope.ts';
import { rawValue, shownValue, storedForPerson, valueForPerson } from './shown-value.ts';

export interface PrintedRecord {
  readonly version: string;
  readonly id: number;
  readonly timeMs: number;
  readonly key?: string;
  /** The stored value, or undefined if the record is the deletion of a key. */
  readonly value?: Uint8Array;
  readonly partition?: string | undefined;
  readonly eventTimeMs?: number;
  /** What `tail --from` takes to continue. JSON has it as `cursor`. */
  readonly resumeAt?: string;
}

export interface RecordFormat {
  readonly json?: boolean;
  readonly raw?: boolean;
  readonly format?: 'bytes';
  /** Puts the partition and a tab before a value that is printed alone. */
  readonly labelsValues?: boolean;
}

interface PrintOptions extends RecordFormat {
  readonly signal: AbortSignal;
  readonly onProgress?: (count: number) => void;
}

/** Prints records, and resolves to their number. */
export async function printRecords(
  records: AsyncIterable<PrintedRecord> | Iterable<PrintedRecord>,
  { signal, onProgress, ...format }: PrintOptions,
): Promise<number> {
  const lines = new OutputLines(signal);
  const lineOf = lineFormatter(format);
  let count = 0;
  for await (const record of records) {
    await lines.add(lineOf(record));
    count++;
    onProgress?.(count);
  }
  await lines.end();
  return count;
}

export function lineFormatter({
  json,
  raw,
  format,
  labelsValues,
}: RecordFormat): (record: PrintedRecord) => string | Uint8Array {
  const { isTTY } = process.stdout;
  const alone =
    (shown: (value: Uint8Array) => string | Uint8Array) =>
    ({ partition, value = NO_VALUE }: PrintedRecord) =>
      labelsValues
        ? Buffer.concat([`${partition}\t`, shown(value)].map((part) => Buffer.from(part)))
        : shown(value);
  if (json) return jsonLine;
  if (format === 'bytes') return alone((value) => (isTTY ? storedForPerson(value) : value));
  if (raw) return alone((value) => (isTTY ? valueForPerson(lineIn(value) ?? value) : rawValue(value)));
  return isTTY ? lineForPerson : tabbedLine;
}

const NO_VALUE = new Uint8Array(0);

function jsonLine(record: PrintedRecord): string {
  const { partition, version, id, timeMs, eventTimeMs, key, value, resumeAt: cursor } = record;
  const eventTime = eventTimeMs === undefined ? undefined : isoTime(eventTimeMs);
  const fields = JSON.stringify({ partition, version, id, time: isoTime(timeMs), eventTime, key, cursor });
  return `${safeJson(fields).slice(0, -1)},${valueMember(value)}}`;
}

function valueMember(value: Uint8Array | undefined): string {
  if (value === undefined) return '"deleted":true';
  const shown = shownValue(value);
  return 'base64' in shown ? `"base64":"${shown.base64}"` : `"value":${shown.json}`;
}

function tabbedLine({ version, timeMs, key = '', value, partition, eventTimeMs }: PrintedRecord): string {
  const columns = [version, isoTime(timeMs), safeJson(JSON.stringify(key)).slice(1, -1)];
  const hit = [partition ?? [], eventTimeMs === undefined ? [] : isoTime(eventTimeMs)].flat();
  return [...columns, value === undefined ? '' : tabbedValue(value), ...hit].join('\t');
}

function tabbedValue(value: Uint8Array): string {
  const shown = shownValue(value);
  return 'base64' in shown ? `base64:${shown.base64}` : shown.json;
}

function lineForPerson({ id, timeMs, key, value, partition, eventTimeMs = timeMs }: PrintedRecord): string {
  const place = partition === undefined ? [] : [partition];
  const columns = [
    ...place,
    String(id).padStart(7),
    localTime(eventTimeMs),
    ...(key === undefined ? [] : [safeText(key)]),
  ];
  return [...columns, value === undefined ? '(deleted)' : valueForPerson(value)].join('  ');
}

function isoTime(timeMs: number): string {
  return new Date(timeMs).toISOString();
}

/** Formats a time in the local zone, as in `2026-11-24 13:00:00`. */
function localTime(timeMs: number): string {
  return new Date(timeMs - new Date(timeMs).getTimezoneOffset() * 60_000)
    .toISOString()
    .slice(0, 19)
    .replace('T', ' ');
}
