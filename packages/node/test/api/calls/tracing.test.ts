// One trace from the call of an app to the flush of each replica, by OpenTelemetry's own SDK.
import { createClient } from '@mendlog/client';
import { createGateway } from '@mendlog/node';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { soon } from '@mendlog/test-support/eventually';
import { frameOf, groupOf } from '@mendlog/test-support/records';
import { context, trace } from '@opentelemetry/api';
import { AsyncLocalStorageContextManager } from '@opentelemetry/context-async-hooks';
import {
  InMemorySpanExporter,
  type ReadableSpan,
  SimpleSpanProcessor,
  TracerProvider,
} from '@opentelemetry/sdk-trace';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';

const exporter = new InMemorySpanExporter();
let cluster: BareCluster;

beforeAll(async () => {
  trace.setGlobalTracerProvider(
    new TracerProvider({ spanProcessors: [new SimpleSpanProcessor({ exporter })] }),
  );
  context.setGlobalContextManager(new AsyncLocalStorageContextManager().enable());
  cluster = await BareCluster.start(3, { reconciliation: { intervalMs: 3_600_000 } });
});
afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
  trace.disable();
  context.disable();
});
beforeEach(() => exporter.reset());

/** Does the work in a span of the app's own. */
async function asApp<Result>(work: () => Promise<Result>): Promise<Result> {
  return await trace.getTracer('app').startActiveSpan('app', async (span) => {
    try {
      return await work();
    } finally {
      span.end();
    }
  });
}

/** Each span with what is within it, such as `app(write orders(...))`; all have to be of one trace. */
function treeOf(spans: readonly ReadableSpan[]): string {
  expect(new Set(spans.map((span) => span.spanContext().traceId)).size).toBe(1);
  const within = (parent: string | undefined): string[] =>
    spans
      .filter(({ parentSpanContext }) => parentSpanContext?.spanId === parent)
      .map((span) => {
        const inner = within(span.spanContext().spanId);
        return inner.length === 0 ? span.name : `${span.name}(${inner.join(' ')})`;
      })
      .sort();
  return within(undefined).join(' ');
}

async function treeWith(name: string, count: number): Promise<string> {
  const spans = await soon(
    `${count} spans named ${name}`,
    () => exporter.getFinishedSpans(),
    (found) => found.filter((span) => span.name === name).length === count,
  );
  return treeOf(spans);
}

test('tracing: a write is one trace, from the app to the flush of each replica', async () => {
  await using client = createClient({ nodes: cluster.ids.map((id) => cluster.urlOf(id)) });
  // At ALL no replica's span comes after its end.
  await client.partition('orders').put('warm', 'up', { consistency: 'ALL' });
  exporter.reset();
  await asApp(() => client.partition('orders').put('tea', 3));
  expect(await treeWith('store', 3)).toBe(
    'app(write orders(batches.write(store store(peer.store) store(peer.store))))',
  );
});

test('tracing: read repair appears in the trace, also through a gateway', async () => {
  const nodes = Object.fromEntries(cluster.ids.map((id) => [id, cluster.urlOf(id)]));
  await using gateway = await createGateway({ listen: ['127.0.0.1:0'], nodes });
  const frame = frameOf(5, 'green', { key: 'colour' });
  for (const id of ['n1', 'n2']) await cluster.storeOnlyOn(id, [groupOf('settings', [frame])]);
  exporter.reset();
  const traceparent = '00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01';
  const url = `${gateway.urls[0]}/api/keys/settings/colour?consistency=ALL`;
  const answer = await fetch(url, { headers: { traceparent } });
  expect(await answer.json()).toMatchObject({ message: 'green', repaired: true });
  const spans = await soon(
    'the repair',
    () => exporter.getFinishedSpans(),
    (found) => found.some(({ name }) => name === 'repair'),
  );
  expect(new Set(spans.map((span) => span.spanContext().traceId))).toEqual(
    new Set([traceparent.split('-')[1]]),
  );
  expect(spans.map(({ name }) => name)).toEqual(
    expect.arrayContaining(['records.get', 'batches.get', 'read', 'repair']),
  );
});

test('tracing: tracestate reaches every span, across a gateway and the replicas', async () => {
  await using gateway = await createGateway({ listen: ['127.0.0.1:0'], nodes: cluster.urls });
  const traceparent = '00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01';
  const tracestate = 'congo=t61rcWkgMzE,rojo=00f067aa0ba902b7';
  const body = '{"partitionId":"states","message":"1","consistency":"ALL"}';
  await fetch(`${gateway.urls[0]}/api/write`, { method: 'POST', body, headers: { traceparent, tracestate } });
  const spans = exporter.getFinishedSpans();
  expect(spans.map(({ name }) => name)).toContain('peer.store');
  expect(new Set(spans.map((span) => span.spanContext().traceState?.serialize()))).toEqual(
    new Set([tracestate]),
  );
});
