/** Splits a body into events without changing their bytes: lines, JSON objects, or one JSON array. */

import { ARRAY } from '../../common/json-values.ts';
import { isBlank, type Layout, layoutOf, Splitter } from '../../common/split-input.ts';
import type { EventSource, Events } from './events.ts';
import { childrenOf, rootOf } from './json-spans.ts';

const LINES_TYPE = /ndjson|json-?l/;

/**
 * Returns the events of a plain body. The content decides the format, because senders label NDJSON as JSON, and JSON as
 * text or form data.
 */
export function plainEvents(body: Buffer, partition: string, mediaType: string): EventSource {
  function* events(): Events {
    const splitter = new Splitter(body, yield* checkedLayout(body, mediaType), true);
    for (let value = splitter.next(); value !== undefined; value = splitter.next())
      yield isBlank(value) ? undefined : { partition, value };
  }
  return { events, isEnvelope: false };
}

/**
 * A body is known whole, so an array is checked before any of it is stored, and may hold any values on one line. A
 * malformed one is BAD_REQUEST, unless the media type says that the body is lines.
 */
function* checkedLayout(body: Buffer, mediaType: string): Generator<undefined, Layout> {
  const [layout, root] = [layoutOf(body, true), rootOf(body)];
  if (body[root.start] !== ARRAY) return layout;
  const isLines = LINES_TYPE.test(mediaType);
  if (isLines && !body.subarray(root.start, root.end).includes('\n')) return { ...layout, kind: 'lines' };
  try {
    for (const _ of childrenOf(body, root, ARRAY)) yield;
    return { ...layout, kind: 'array', isChecked: true };
  } catch (thrown) {
    if (layout.kind === 'array' && !isLines && mediaType !== 'text/plain') throw thrown;
    return { ...layout, kind: 'lines' };
  }
}
