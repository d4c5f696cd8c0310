/** Reads a body of lines, as log shippers send them. The lines are not parsed. */

import { isUtf8 } from 'node:buffer';
import { LIMITS } from '@mendlog/core';
import { asBuffer } from '@mendlog/transport/as-buffer';
import { linesOf } from '../../common/split-input.ts';
import { RECORD_OVERHEAD_BYTES } from '../calls/value-sizes.ts';
import type { BodyAccount } from '../overload/body-budget.ts';
import { asText, type Exchange, readLogBody } from './log-body.ts';

type Line = string | { readonly messageBase64: string };

/**
 * Reads the body and splits it into lines, with those that are not UTF-8 in base64. Stops one line past the record
 * limit of a write, so that validation rejects the request. Throws the errors of readLogBody().
 */
export async function readLines(exchange: Exchange, account: BodyAccount): Promise<Line[]> {
  const body = asText(await readLogBody(exchange, { bytesMax: LIMITS.jsonBodyBytesMax, account }));
  const splitter = linesOf(body);
  const lines: Buffer[] = [];
  for (let line = splitter.next(); line && lines.length <= LIMITS.batchRecordsMax; line = splitter.next())
    lines.push(asBuffer(line));
  // Reserve the memory before creating the strings, because the request may have to wait for it.
  await account.take(2 * body.length + lines.length * RECORD_OVERHEAD_BYTES);
  const isText = isUtf8(body);
  return lines.map((line) =>
    isText || isUtf8(line) ? line.toString() : { messageBase64: line.toString('base64') },
  );
}
