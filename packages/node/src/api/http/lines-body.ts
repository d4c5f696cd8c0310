/** Reads a body of lines, as log shippers send them. The lines are not parsed. */
import { isUtf8 } from 'node:buffer';
import { LIMITS } from '@mendlog/core';
import { RECORD_OVERHEAD_BYTES } from '../ingest/limits.js';
import { linesOf } from '../ingest/lines.js';
import type { BodyAccount } from '../overload/body-budget.js';
import { asText, type Exchange, readLogBody } from './log-body.js';

type Line = string | { readonly messageBase64: string };

/** Stops one line after the limit of a write. Throws like readLogBody(). */
export async function readLines(exchange: Exchange, account: BodyAccount): Promise<Line[]> {
  const body = asText(await readLogBody(exchange, { bytesMax: LIMITS.jsonBodyBytesMax, account }));
  // Charged before the strings exist, because a request may wait for its share.
  let count = 0;
  for (const _ of linesOf(body)) if (++count > LIMITS.batchRecordsMax) break;
  await account.take(2 * body.length + count * RECORD_OVERHEAD_BYTES);
  const isText = isUtf8(body);
  const lines: Line[] = [];
  for (const line of linesOf(body)) {
    lines.push(isText || isUtf8(line) ? line.toString() : { messageBase64: line.toString('base64') });
    if (lines.length > LIMITS.batchRecordsMax) break;
  }
  return lines;
}
