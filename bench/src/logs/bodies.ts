/** Sends a log file over HTTP, as a shipper does. */
import { createReadStream } from 'node:fs';
import { answerOf } from './stores.js';

/** About 2,000 lines. */
const BODY_BYTES = 450_000;

/** Cuts the file at line ends. */
export async function* bodiesOf(path: string): AsyncGenerator<Buffer> {
  let rest: Buffer = Buffer.of();
  for await (const chunk of createReadStream(path, { highWaterMark: BODY_BYTES })) {
    const bytes = Buffer.concat([rest, chunk]);
    const end = bytes.lastIndexOf('\n') + 1;
    rest = bytes.subarray(end);
    yield bytes.subarray(0, end);
  }
  if (rest.length > 0) yield rest;
}

/** Returns the number of lines. */
export async function sendBody(url: string, body: Buffer): Promise<number> {
  await answerOf(url, {
    method: 'POST',
    body: new Uint8Array(body),
    headers: { 'content-type': 'application/x-ndjson' },
  });
  let lines = 0;
  for (let at = body.indexOf('\n'); at >= 0; at = body.indexOf('\n', at + 1)) lines++;
  return lines;
}
