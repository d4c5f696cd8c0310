/** Sends a JSON response that may be too long to serialize at once. */

import { LIMITS, MendlogError } from '@mendlog/core';
import { inSlices, type Turns } from '@mendlog/transport/in-slices';
import { isObject } from '../../common/is-object.ts';
import type { Exchange } from './log-body.ts';
import { JSON_TYPE } from './rest-responses.ts';

/** An iterator may stand for an array, except within another. Throws TOO_LARGE, before anything is sent. */
export async function sendLargeJson({ response, context }: Exchange, body: unknown): Promise<void> {
  const parts: Buffer[] = [];
  let bytes = 0;
  for await (const texts of inSlices(context.clock, textsOf(body, '\n'))) {
    const part = Buffer.from(texts.join(''));
    parts.push(part);
    bytes += part.length;
    if (bytes > LIMITS.jsonResponseBytesMax)
      throw new MendlogError(
        'TOO_LARGE',
        `the response has over ${LIMITS.jsonResponseBytesMax} bytes; ask for fewer groups or functions`,
      );
  }
  response.writeHead(200, { 'content-type': JSON_TYPE, 'content-length': String(bytes) });
  const last = parts.pop();
  for (const part of parts) response.write(part);
  response.end(last);
}

/** Like `JSON.stringify()`, for plain data. */
export async function stringifyInSlices(turns: Turns, value: object): Promise<string> {
  let text = '';
  for await (const texts of inSlices(turns, textsOf(value))) text += texts.join('');
  return text;
}

/** Yields the JSON of a value and then `end`, with one text for each item of a list. */
function* textsOf(value: unknown, end = ''): Generator<string> {
  let count = 0;
  if (Array.isArray(value) || value instanceof Iterator) {
    for (const item of value) yield (count++ === 0 ? '[' : ',') + JSON.stringify(item);
    yield count === 0 ? `[]${end}` : `]${end}`;
  } else if (isObject(value)) {
    for (const [name, member] of Object.entries(value).filter(([, own]) => own !== undefined)) {
      yield `${count++ === 0 ? '{' : ','}${JSON.stringify(name)}:`;
      yield* textsOf(member);
    }
    yield count === 0 ? `{}${end}` : `}${end}`;
  } else yield JSON.stringify(value) + end;
}
