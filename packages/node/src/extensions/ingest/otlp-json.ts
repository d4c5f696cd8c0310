/** Decodes an `ExportLogsServiceRequest` in OTLP/JSON. */

import { ARRAY } from '../../common/json-values.ts';
import type { EventSource, Events, LogEvent } from './events.ts';
import { bytesOf, childrenOf, membersOf, rootOf, type Span } from './json-spans.ts';
import { parseExactly } from './json-text.ts';
import { otlpEvent, resourceOrigin, scopeOrigin } from './otlp-record.ts';

export function otlpJsonEvents(body: Buffer, partition: string | undefined): EventSource {
  function* events(): Events {
    if (body.length === 0) return;
    const [resources] = yield* levelOf(body, rootOf(body), ['resourceLogs']);
    for (const resourceLogs of childrenOf(body, resources, ARRAY)) {
      const [scopes, resource] = yield* levelOf(body, resourceLogs, ['scopeLogs', 'resource']);
      const ofResource = resourceOrigin(bytesOf(body, resource), parseExactly, partition);
      yield;
      for (const scopeLogs of childrenOf(body, scopes, ARRAY)) {
        const [records, scope] = yield* levelOf(body, scopeLogs, ['logRecords', 'scope']);
        const origin = scopeOrigin(bytesOf(body, scope), parseExactly, ofResource);
        yield;
        for (const record of childrenOf(body, records, ARRAY))
          yield otlpEvent(bytesOf(body, record), parseExactly, origin);
      }
    }
  }
  return { events, isEnvelope: true };
}

/**
 * Finds an object's members like membersOf(), and yields a warning if the first of `names` is missing and an unknown
 * field is present. OTLP ignores unknown fields, but that one may be a misspelling that holds the logs.
 */
function* levelOf(
  body: Buffer,
  object: Span,
  names: readonly string[],
): Generator<LogEvent | undefined, (Span | undefined)[]> {
  let unknown: string | undefined;
  const found = yield* membersOf(body, object, [...names, 'schemaUrl'], (name) => {
    unknown ??= name;
  });
  if (found[0] === undefined && unknown !== undefined)
    yield { warning: `the field "${unknown}" was ignored: OTLP/JSON has its logs in "${names[0]}"` };
  return found;
}
