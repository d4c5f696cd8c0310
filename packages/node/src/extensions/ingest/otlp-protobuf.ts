/** Decodes an `ExportLogsServiceRequest` in protobuf. */
import type { EventSource, Events } from './events.ts';
import { type Origin, otlpEvent, resourceOrigin, scopeOrigin } from './otlp-record.ts';
import { decoderOf, fieldsOf, lastFieldOf } from './protobuf.ts';

/** Field numbers. */
const [RESOURCE_LOGS, RESOURCE, SCOPE_LOGS, SCOPE, LOG_RECORDS] = [1, 1, 2, 1, 2] as const;
const [parseResource, parseScope, parseRecord] = [
  decoderOf('Resource'),
  decoderOf('Scope'),
  decoderOf('LogRecord'),
] as const;

export function otlpProtobufEvents(body: Buffer, partition: string | undefined): EventSource {
  function* events(): Events {
    for (const resourceLogs of fieldsOf(body, RESOURCE_LOGS)) {
      yield;
      if (resourceLogs === undefined) continue;
      const origin = resourceOrigin(yield* lastFieldOf(resourceLogs, RESOURCE), parseResource, partition);
      for (const scopeLogs of fieldsOf(resourceLogs, SCOPE_LOGS)) {
        yield;
        if (scopeLogs !== undefined) yield* eventsOfScope(scopeLogs, origin);
      }
    }
  }
  return { events, isEnvelope: true };
}

function* eventsOfScope(scopeLogs: Buffer, resource: Origin): Events {
  const origin = scopeOrigin(yield* lastFieldOf(scopeLogs, SCOPE), parseScope, resource);
  for (const record of fieldsOf(scopeLogs, LOG_RECORDS))
    yield record && otlpEvent(record, parseRecord, origin);
}
