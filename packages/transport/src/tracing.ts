/**
 * OpenTelemetry tracing, if the application has installed its API package. Traces cross connections as a W3C Trace
 * Context `traceparent`, to which a space and the `tracestate` are appended if there is one. Without a registered SDK,
 * no spans are created.
 */

import { createRequire } from 'node:module';
import type { MendlogError } from '@mendlog/core';
import type * as OpenTelemetry from '@opentelemetry/api';
import { hasSpareDescriptors } from './file-descriptors.ts';

type Api = typeof OpenTelemetry;

interface Flushable extends OpenTelemetry.TracerProvider {
  getDelegate?(): Flushable;
  forceFlush?(): Promise<void>;
}

export interface Span {
  /** Identifies this span to its children. */
  readonly traceparent: string;
  end(error?: MendlogError): void;
}

export interface SpanOptions {
  readonly kind: 'client' | 'server' | 'internal';
  /** The parent's traceparent. Defaults to the application's active context. */
  readonly parent?: string | undefined;
  readonly attributes?: Readonly<Record<string, string | number>>;
}

const TRACEPARENT = /^00-([0-9a-f]{32})-([0-9a-f]{16})-([0-9a-f]{2})(?: ([ -~]{1,512}))?$/;
const TRACESTATE_CHARS_MAX = 512;
/** Where every copy of version 1 of the API keeps what was registered. */
const REGISTRY = Symbol.for('opentelemetry.js.api.1');

let api: Api | undefined;
let isLoadAttempted = false;
/** What the API delegates to until an SDK is registered. */
let noopProvider: OpenTelemetry.TracerProvider | undefined;

/** Whether an SDK is registered. */
export function isTracing(): boolean {
  return listeningApi() !== undefined;
}

/** Exports the spans that this thread's SDK has buffered. Never rejects. */
export async function flushSpans(): Promise<void> {
  const provider: Flushable | undefined = listeningApi()?.trace.getTracerProvider();
  await (provider?.getDelegate?.() ?? provider)?.forceFlush?.().catch(() => {});
}

/** Starts a span. Returns undefined if no SDK is registered or the trace is not sampled. */
export function startSpan(name: string, options: SpanOptions): Span | undefined {
  const otel = listeningApi();
  if (otel === undefined) return undefined;
  const { kind, parent, attributes = {} } = options;
  const within = parent === undefined ? otel.context.active() : contextOf(otel, parent);
  const kinds = {
    client: otel.SpanKind.CLIENT,
    server: otel.SpanKind.SERVER,
    internal: otel.SpanKind.INTERNAL,
  };
  const span = otel.trace.getTracer('mendlog').startSpan(name, { kind: kinds[kind], attributes }, within);
  if (!span.isRecording()) return undefined;
  const { traceId, spanId, traceFlags, traceState } = span.spanContext();
  return {
    traceparent: withTracestate(
      `00-${traceId}-${spanId}-${traceFlags.toString(16).padStart(2, '0')}`,
      traceState?.serialize(),
    ),
    end(error) {
      if (error !== undefined) {
        span.setStatus({ code: otel.SpanStatusCode.ERROR, message: error.message });
        span.setAttribute('error.type', error.code);
      }
      span.end();
    },
  };
}

/** Validates an untrusted traceparent from a header or message. */
export function isTraceparent(text: unknown): text is string {
  return typeof text === 'string' && TRACEPARENT.test(text);
}

/** Reads the trace context of an HTTP request. An invalid `tracestate` is dropped. */
export function traceContextOf({
  traceparent,
  tracestate,
}: Readonly<Record<string, unknown>>): string | undefined {
  if (!isTraceparent(traceparent)) return undefined;
  return withTracestate(
    traceparent,
    typeof tracestate === 'string' ? tracestate.replaceAll('\t', ' ') : undefined,
  );
}

/** Appends a tracestate to a traceparent. A tracestate over the length limit loses its last (oldest) entries. */
function withTracestate(traceparent: string, tracestate = ''): string {
  const end =
    tracestate.length > TRACESTATE_CHARS_MAX
      ? tracestate.lastIndexOf(',', TRACESTATE_CHARS_MAX)
      : tracestate.length;
  const joined = `${traceparent} ${tracestate.slice(0, Math.max(0, end))}`;
  return isTraceparent(joined) ? joined : traceparent;
}

function contextOf(otel: Api, traceparent: string): OpenTelemetry.Context {
  const [, traceId, spanId, flags, state] = TRACEPARENT.exec(traceparent) ?? [];
  if (traceId === undefined || spanId === undefined) return otel.ROOT_CONTEXT;
  const traceFlags = Number.parseInt(flags ?? '0', 16);
  const traceState = state === undefined ? {} : { traceState: otel.createTraceState(state) };
  return otel.trace.setSpanContext(otel.ROOT_CONTEXT, {
    traceId,
    spanId,
    traceFlags,
    ...traceState,
    isRemote: true,
  });
}

/**
 * Returns the OpenTelemetry API if an SDK is registered, and otherwise undefined. The result is not cached, because an
 * SDK can be registered at any time.
 */
function listeningApi(): Api | undefined {
  if (!(REGISTRY in globalThis)) return undefined;
  if (!isLoadAttempted && hasSpareDescriptors()) {
    isLoadAttempted = true;
    try {
      api = createRequire(import.meta.url)('@opentelemetry/api');
    } catch {
      // The application has not installed it.
    }
  }
  if (api === undefined) return undefined;
  const provider = api.trace.getTracerProvider();
  noopProvider ??= new api.ProxyTracerProvider().getDelegate();
  const isNoop = provider instanceof api.ProxyTracerProvider && provider.getDelegate() === noopProvider;
  return isNoop ? undefined : api;
}
