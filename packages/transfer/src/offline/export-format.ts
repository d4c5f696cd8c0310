/**
 * The export format of a partition: one JSON value per line, in UTF-8.
 *
 *   {"mendlog":"partition","format":1,"partition":"events","head":1042,"trimmedTo":0}
 *   {"version":"7-0k3v9x2m7q1ab","timeMs":1764115200000,"value":"aGVsbG8="}
 *   {"version":"8-0k3v9x2m7q1ab","timeMs":1764115200001,"key":"colour","value":"cmVk"}
 *   {"version":"9-0k3v9x2m7q1ab","timeMs":1764115200002,"key":"shape","tombstone":true,"value":""}
 *   {"version":"10-0k3v9x2m7q1ab","timeMs":1764115200003,"append":{"id":"00..0f","attempt":0},"value":""}
 *   {"end":true,"records":4}
 *
 * The header has the partition's `options`, if it has any. Its format is the lowest that can hold them, so that earlier
 * releases read it if they can: 1 has none, and 2 only a time zone and a log format.
 *
 * Values are base64-encoded. A file without the end marker (the last line) is truncated.
 */
import {
  checkFrame,
  checkPartitionName,
  decodeFrame,
  encodeFrame,
  formatVersion,
  MendlogError,
  parseRecordId,
} from '@mendlog/core';
import { LOG_FORMAT_LENGTHS_MAX, type PartitionOptions } from '@mendlog/core/cluster';
import { CONSISTENCY_LEVELS } from '@mendlog/core/quorum';
import { asBuffer } from '@mendlog/transport/as-buffer';
import { z } from 'zod';

const FORMAT = 3;
const Count = z.int().min(0);

const formatPart = (name: keyof typeof LOG_FORMAT_LENGTHS_MAX) =>
  z.string().min(1).max(LOG_FORMAT_LENGTHS_MAX[name]).optional();

const Options = z.strictObject({
  replicationFactor: z.int().min(1).optional(),
  consistency: z.enum(CONSISTENCY_LEVELS).optional(),
  retention: z
    .strictObject({ maxAgeMs: Count.optional(), maxRecords: Count.optional(), maxBytes: Count.optional() })
    .optional(),
  waitFor: z.string().optional(),
  timeZone: z.string().min(1).max(64).optional(),
  logFormat: z
    .strictObject({
      pattern: formatPart('pattern'),
      timeField: formatPart('timeField'),
      timeLayout: formatPart('timeLayout'),
      levelField: formatPart('levelField'),
      levelScale: formatPart('levelScale'),
      textFields: z.enum(['on', 'off']).optional(),
    })
    .optional(),
});

const Header = z.strictObject({
  mendlog: z.literal('partition'),
  format: z.int(),
  partition: z.string(),
  head: Count,
  trimmedTo: Count,
  options: Options.optional(),
});

const Line = z.strictObject({
  version: z.string(),
  timeMs: Count,
  key: z.string().optional(),
  tombstone: z.literal(true).optional(),
  append: z
    .strictObject({ id: z.string().regex(/^[0-9a-f]{32}$/), attempt: z.int().min(0).max(255) })
    .optional(),
  value: z.string(),
});

const End = z.strictObject({ end: z.literal(true), records: Count });

export interface PartitionHeader {
  readonly partition: string;
  readonly head: number;
  readonly trimmedTo: number;
  readonly options?: PartitionOptions | undefined;
}

export function headerLine({ partition, head, trimmedTo, options = {} }: PartitionHeader): string {
  const formats = Object.entries(options).map(([name, value]) => {
    if (value === undefined) return 1;
    return name === 'timeZone' || name === 'logFormat' ? 2 : FORMAT;
  });
  const format = Math.max(1, ...formats);
  return lineOf({ mendlog: 'partition', format, partition, head, trimmedTo, ...(format > 1 && { options }) });
}

export function recordLine(frame: Uint8Array): string {
  const { version, timeMs, key, tombstone, append, value } = decodeFrame(frame);
  return lineOf({
    version: formatVersion(version),
    timeMs,
    key,
    tombstone,
    append: append && { id: asBuffer(append.id).toString('hex'), attempt: append.attempt },
    value: asBuffer(value).toString('base64'),
  });
}

export function endLine(records: number): string {
  return lineOf({ end: true, records });
}

/** Parses the first line of an export. Throws MALFORMED, or FORMAT_UNKNOWN for a newer format. */
export function readHeader(line: string): PartitionHeader {
  if (!line.includes('"mendlog"'))
    throw new MendlogError(
      'MALFORMED',
      'an export has one record per line and begins with {"mendlog":"partition"',
    );
  const header = parsed(line);
  const { format } = checked(Header.pick({ format: true }).loose(), header);
  if (format < 1 || format > FORMAT) {
    throw new MendlogError(
      'FORMAT_UNKNOWN',
      `the export has format ${format}, but this version of Mendlog supports formats 1 to ${FORMAT}`,
    );
  }
  const { partition, head, trimmedTo, options } = checked(Header, header);
  checkPartitionName(partition);
  return { partition, head, trimmedTo, options };
}

/** Parses a record into its frame, or the end marker into its record count. Throws MALFORMED. */
export function readLine(line: string): { readonly frame: Uint8Array } | { readonly records: number } {
  const content = parsed(line);
  const end = End.safeParse(content);
  return end.success ? { records: end.data.records } : { frame: frameOf(checked(Line, content)) };
}

function frameOf({ version, timeMs, key, tombstone, append, value }: z.infer<typeof Line>): Uint8Array {
  const { counter, origin } = parseRecordId(version);
  if (origin === undefined || counter === 0)
    throw new MendlogError('MALFORMED', `${version} is not a full version`);
  const bytes = Buffer.from(value, 'base64');
  // Node.js silently ignores invalid base64 characters and trailing bits.
  if (bytes.toString('base64') !== value)
    throw new MendlogError('MALFORMED', 'the value is not valid base64');
  const frame = encodeFrame({
    version: { counter, origin },
    timeMs,
    value: bytes,
    ...(key === undefined ? {} : { key }),
    ...(tombstone === undefined ? {} : { tombstone }),
    ...(append === undefined
      ? {}
      : { append: { id: Buffer.from(append.id, 'hex'), attempt: append.attempt } }),
  });
  checkFrame(new DataView(frame.buffer), 0, frame.length);
  return frame;
}

function lineOf(content: object): string {
  return `${JSON.stringify(content)}\n`;
}

function parsed(line: string): unknown {
  try {
    return JSON.parse(line);
  } catch (cause) {
    throw new MendlogError('MALFORMED', 'it is not JSON', { cause });
  }
}

function checked<Output>(schema: z.ZodType<Output>, content: unknown): Output {
  const result = schema.safeParse(content);
  if (result.success) return result.data;
  const [issue] = result.error.issues;
  const where = issue === undefined || issue.path.length === 0 ? '' : `${issue.path.join('.')}: `;
  throw new MendlogError('MALFORMED', `${where}${issue?.message}`, { cause: result.error });
}
