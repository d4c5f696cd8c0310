/** Decodes a Loki push request in JSON: `{"streams": [{"stream": labels, "values": [[ns, line, metadata]]}]}`. */

import { ARRAY } from '../../common/json-values.ts';
import { decodeOne, type EventSource, type Events, type LogEvent, malformedBody } from './events.ts';
import { bytesOf, childrenOf, membersOf, rootOf } from './json-spans.ts';
import { parseExactly } from './json-text.ts';
import { lokiEvent, type Stream, streamOf } from './loki-record.ts';

export function lokiJsonEvents(body: Buffer, partition: string | undefined): EventSource {
  function* events(): Events {
    const [streams] = yield* membersOf(body, rootOf(body), ['streams']);
    if (streams === undefined) throw malformedBody('expected "streams"');
    for (const one of childrenOf(body, streams, ARRAY)) {
      const [labels, values] = yield* membersOf(body, one, ['stream', 'values']);
      if (values === undefined) throw malformedBody(`expected "values" in the stream at byte ${one.start}`);
      const stream = decodeOne(bytesOf(body, labels), (bytes) => streamOf(parseExactly(bytes), partition));
      yield;
      for (const entry of childrenOf(body, values, ARRAY))
        yield 'reason' in stream
          ? stream
          : decodeOne(bytesOf(body, entry), (bytes) => eventOf(stream, parseExactly(bytes)));
    }
  }
  return { events, isEnvelope: true };
}

function eventOf(stream: Stream, entry: unknown): LogEvent {
  const [nanoseconds, line, metadata]: unknown[] = Array.isArray(entry) ? entry : [];
  if (typeof line !== 'string') return { reason: 'an entry must be an array of a timestamp and a line' };
  return lokiEvent(stream, { nanoseconds, line, metadata });
}
