/** Decodes an `ExportLogsServiceRequest` in OTLP/JSON. */
import type { EventSource, Events } from './events.js';
import { ARRAY, bytesOf, childrenOf, membersOf, rootOf } from './json-spans.js';
import { parseExactly } from './json-text.js';
import { otlpEvent, resourceOrigin, scopeOrigin } from './otlp-record.js';

export function otlpJsonEvents(body: Buffer, partition: string | undefined): EventSource {
  function* events(): Events {
    if (body.length === 0) return;
    const [resources] = yield* membersOf(body, rootOf(body), ['resourceLogs']);
    for (const resourceLogs of childrenOf(body, resources, ARRAY)) {
      const [resource, scopes] = yield* membersOf(body, resourceLogs, ['resource', 'scopeLogs']);
      const ofResource = resourceOrigin(bytesOf(body, resource), parseExactly, partition);
      yield;
      for (const scopeLogs of childrenOf(body, scopes, ARRAY)) {
        const [scope, records] = yield* membersOf(body, scopeLogs, ['scope', 'logRecords']);
        const origin = scopeOrigin(bytesOf(body, scope), parseExactly, ofResource);
        yield;
        for (const record of childrenOf(body, records, ARRAY))
          yield otlpEvent(bytesOf(body, record), parseExactly, origin);
      }
    }
  }
  return { events, isEnvelope: true };
}
