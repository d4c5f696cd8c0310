/** Splits a body into events without changing their bytes: lines, JSON objects, or one JSON array. */

import { linesOf } from '../../api/http/lines.js';
import type { EventSource, Events } from './events.js';
import { ARRAY, bytesOf, childrenOf, OBJECT, onOneLine, rootOf, skipSpace, valueEnd } from './json-spans.js';
import { eventsOfStream } from './json-stream.js';

const LINES_TYPE = /ndjson|json-?l/;

/**
 * Returns the events of a plain body. Unless the media type says NDJSON, the content decides the format, because
 * senders label NDJSON as JSON, and JSON as text or form data.
 */
export function plainEvents(body: Buffer, partition: string, mediaType: string): EventSource {
  function* events(): Events {
    const root = rootOf(body);
    if (LINES_TYPE.test(mediaType) || !(yield* isOneContainer(body, mediaType)))
      for (const value of body[root.start] === OBJECT ? eventsOfStream(body) : linesOf(body))
        yield value?.length ? { partition, value } : undefined;
    else
      for (const span of body[root.start] === ARRAY ? childrenOf(body, root, ARRAY) : [root])
        yield { partition, value: onOneLine(bytesOf(body, span)) };
  }
  return { events, isEnvelope: false };
}

/**
 * Returns whether the body is a single JSON array or object. Throws BAD_REQUEST for a malformed array of objects sent
 * as application/json, which would become one useless record if it were read as lines.
 */
function* isOneContainer(body: Buffer, mediaType: string): Generator<undefined, boolean> {
  const root = rootOf(body);
  const kind = body[root.start];
  if (kind !== ARRAY && kind !== OBJECT) return false;
  const end = valueEnd(body, root.start);
  if (end !== -1 && end !== root.end) return false;
  try {
    for (const _ of childrenOf(body, root, kind)) yield;
    return true;
  } catch (thrown) {
    if (
      mediaType === 'application/json' &&
      kind === ARRAY &&
      body[skipSpace(body, root.start + 1)] === OBJECT
    )
      throw thrown;
    return false;
  }
}
