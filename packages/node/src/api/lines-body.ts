/** Reads a body of text lines, as log shippers send them. The lines are not parsed. */
import type { IncomingMessage } from 'node:http';
import { checkEncoding, readBody, textOfBody } from './json-body.js';

/** Strips line endings; the last is optional. Throws BAD_REQUEST, TOO_LARGE and UNSUPPORTED_MEDIA_TYPE. */
export async function readLines(request: IncomingMessage): Promise<string[]> {
  checkEncoding(request);
  const lines = textOfBody(await readBody(request)).split(/\r?\n/);
  if (lines.at(-1) === '') lines.pop();
  return lines;
}
