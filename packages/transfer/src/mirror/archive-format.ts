/**
 * The files of an archive: gzipped JSON lines under `partition=NAME/date=YYYY-MM-DD/`, by UTC write time.
 *
 *   {"version":"7-0k3v9x2m7q1ab","timeMs":1764115200000,"message":"hello"}
 *   {"version":"8-0k3v9x2m7q1ab","timeMs":1764115200001,"key":"logo","messageBase64":"/9j/"}
 *   {"version":"9-0k3v9x2m7q1ab","timeMs":1764115200002,"key":"shape","deleted":true}
 */
import { isUtf8 } from 'node:buffer';
import { checkFrame, encodeFrame, MendlogError, parseRecordId } from '@mendlog/core';
import type { SinkRecord } from './sink.ts';

export const ARCHIVE_SUFFIX = '.ndjson.gz';

export function archiveLine({
  version,
  timeMs,
  key,
  value,
}: Pick<SinkRecord, 'version' | 'timeMs' | 'key' | 'value'>): string {
  const start = `{"version":"${version}","timeMs":${timeMs}${key === undefined ? '' : `,"key":${JSON.stringify(key)}`}`;
  if (value === undefined) return `${start},"deleted":true}\n`;
  const bytes = Buffer.from(value.buffer, value.byteOffset, value.length);
  return isUtf8(bytes)
    ? `${start},"message":${JSON.stringify(bytes.toString())}}\n`
    : `${start},"messageBase64":"${bytes.toString('base64')}"}\n`;
}

/** Parses an archive line into a frame. Throws if the line is not a record. */
export function frameOfLine(line: string): Uint8Array {
  const { version, timeMs, key, deleted, message, messageBase64 } = JSON.parse(line);
  const { counter, origin } = parseRecordId(String(version));
  const text = deleted === true ? '' : (message ?? messageBase64);
  if (
    origin === undefined ||
    !Number.isSafeInteger(timeMs) ||
    typeof text !== 'string' ||
    typeof (key ?? '') !== 'string'
  )
    throw new MendlogError('MALFORMED', 'expected a version, timeMs, and message, messageBase64 or deleted');
  const frame = encodeFrame({
    version: { counter, origin },
    timeMs,
    value: Buffer.from(text, message === undefined ? 'base64' : 'utf8'),
    ...(typeof key === 'string' && { key }),
    ...(deleted === true && { tombstone: true }),
  });
  checkFrame(new DataView(frame.buffer), 0, frame.length);
  return frame;
}

/**
 * Whether a file belongs to an archive. Any file in the folder of a day does, so that none is left out for having been
 * decompressed or renamed. Elsewhere, its name must contain `.json` or `.ndjson`.
 */
export function isArchiveFile(path: string): boolean {
  const name = path.slice(path.lastIndexOf('/') + 1);
  return partitionOfPath(path) !== undefined || /\.(nd)?json/i.test(name);
}

/** The partition that a file belongs to, by its path. */
export function partitionOfPath(path: string): string | undefined {
  return /(?:^|[/\\])partition=([^/\\]+)[/\\]+date=[^/\\]+[/\\]+[^/\\]+$/.exec(path)?.[1];
}
