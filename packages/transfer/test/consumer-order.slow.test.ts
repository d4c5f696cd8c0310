// Consumers and mirrors deliver in order while a restarted node catches up. The mirror's target is a stand-in for Kafka.
import { createClient } from '@mendlog/client';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { expect, test, vi } from 'vitest';
import { mirror } from '../src/index.ts';
import { KafkaSink } from '../src/mirror/kafka-sink.ts';
import type { Sink } from '../src/mirror/sink.ts';

const MISSED = 3000;
const BATCH = { batchRecordsMax: 500, batchBytesMax: 1_000_000, batchWaitMs: 0 };

test('order: consumers and mirrors get what a restarted node has missed first, and their lag counts it', async () => {
  await using cluster = await BareCluster.start(3, { reconciliation: {} });
  await using client = createClient({ nodes: Object.values(cluster.urls), timeoutMs: 20_000 });
  const events = client.partition<number>('events');
  const written: number[] = [];
  const write = (count: number) =>
    events.appendAll(Array.from({ length: count }, () => written.push(written.length) - 1));
  await write(1);
  for (const id of cluster.ids) {
    await cluster.stop(id);
    await write(MISSED);
    await cluster.start(id);
    await write(10);

    const stop = new AbortController();
    const got = { single: [] as unknown[], pattern: [] as unknown[], mirror: [] as unknown[] };
    const lagsBelowUnhandled: unknown[] = [];
    const handle = async (form: keyof typeof got, values: unknown[]): Promise<number> => {
      const state = (await client.consumers.list()).find(({ name }) => name === `${form}-${id}`);
      if (Number(state?.lag ?? 0) < written.length - got[form].length) lagsBelowUnhandled.push(state);
      got[form].push(...values);
      if (Object.values(got).every((all) => all.length >= written.length)) stop.abort();
      return values.length;
    };
    const sink: Sink = {
      batch: BATCH,
      write: (_, records) =>
        handle(
          'mirror',
          records.map(({ value }) => Number(Buffer.from(value ?? []))),
        ),
      async [Symbol.asyncDispose]() {},
    };
    using _open = vi.spyOn(KafkaSink, 'open').mockResolvedValue(sink as KafkaSink);
    const common = { signal: stop.signal, onError() {} };
    const options = { ...BATCH, ...common };
    const valuesOf = (records: { value?: unknown }[]) => records.map(({ value }) => value);
    await Promise.all([
      events.consume(`single-${id}`, (records) => handle('single', valuesOf(records)), options),
      client.consume('event*', `pattern-${id}`, (records) => handle('pattern', valuesOf(records)), options),
      mirror(client, 'event*', { to: 'kafka://target/logs', name: `mirror-${id}`, ...common }),
    ]);
    expect(got).toEqual({ single: written, pattern: written, mirror: written });
    expect(lagsBelowUnhandled).toEqual([]);
    await cluster.allSeen();
  }
}, 120_000);
