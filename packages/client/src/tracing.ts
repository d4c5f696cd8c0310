/** Client spans, if the application uses OpenTelemetry. See transport/tracing.ts. */
import { toMendlogError } from '@mendlog/core';
import { isTracing, type Span, startSpan } from '@mendlog/transport/tracing';

/** Runs a call in a span. Adds no overhead when tracing is off. */
export function traced<Result>(
  what: string,
  partition: string,
  begin: (span: Span | undefined) => Promise<Result>,
): Promise<Result> {
  if (!isTracing()) return begin(undefined);
  const span = startSpan(`${what} ${partition}`, {
    kind: 'client',
    attributes: { 'db.system.name': 'mendlog', 'db.operation.name': what, 'db.collection.name': partition },
  });
  const result = begin(span);
  if (span === undefined) return result;
  return result.then(
    (value) => {
      span.end();
      return value;
    },
    (thrown: unknown) => {
      span.end(toMendlogError(thrown));
      throw thrown;
    },
  );
}

/** Returns the trace context for a batched request, which joins the trace of its first traced call. */
export function traceOf(calls: readonly { readonly span: Span | undefined }[]): { traceparent?: string } {
  for (const { span } of calls) if (span !== undefined) return { traceparent: span.traceparent };
  return {};
}
