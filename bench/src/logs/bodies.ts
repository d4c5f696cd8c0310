/** Sends a log file over HTTP, as a shipper does. */
import { once } from 'node:events';
import { open } from 'node:fs/promises';
import { request } from 'node:http';
import { text } from 'node:stream/consumers';
import { sum } from '../harness/statistics.ts';

/** About 2,000 lines. */
const BODY_BYTES = 450_000;
const IN_FLIGHT = 4;
const LINE_FEED = 0x0a;

/** Cuts the file at line ends. */
export async function* bodiesOf(path: string): AsyncGenerator<Buffer> {
  await using file = await open(path);
  for (let position = 0; ;) {
    const { buffer, bytesRead } = await file.read(Buffer.allocUnsafe(BODY_BYTES), 0, BODY_BYTES, position);
    if (bytesRead === 0) return;
    const end = buffer.lastIndexOf(LINE_FEED, bytesRead - 1) + 1 || bytesRead;
    position += end;
    yield buffer.subarray(0, end);
  }
}

/** Sends the file once, and resolves to the number of lines. */
export async function sendFile(url: string, path: string): Promise<number> {
  const bodies = bodiesOf(path);
  const send = async (): Promise<number> => {
    let lines = 0;
    for await (const body of bodies) lines += await sendBody(url, body);
    return lines;
  };
  return sum(await Promise.all(Array.from({ length: IN_FLIGHT }, send)));
}

/** Resolves to the number of lines. */
export async function sendBody(url: string, body: Buffer): Promise<number> {
  // fetch() would take a third of the CPU that the server needs.
  const sending = request(url, { method: 'POST', headers: { 'content-type': 'application/x-ndjson' } }).end(
    body,
  );
  const [response] = await once(sending, 'response');
  const answer = await text(response);
  if (response.statusCode >= 300) throw new Error(`${url} answered ${response.statusCode}: ${answer}`);
  let lines = body.at(-1) === LINE_FEED ? 0 : 1;
  for (let at = body.indexOf(LINE_FEED); at >= 0; at = body.indexOf(LINE_FEED, at + 1)) lines++;
  return lines;
}
