// A record that is erased during a mirror's first write attempt reaches neither the target nor the dead letters. The
// target is a stand-in for Kafka.
import { allValues } from '@mendlog/test-support/collect';
import { startCluster } from '@mendlog/testing';
import { expect, test, vi } from 'vitest';
import { mirror } from '../src/index.ts';
import { KafkaSink } from '../src/mirror/kafka-sink.ts';
import { neverAccepted, type Sink, type SinkRecord } from '../src/mirror/sink.ts';

test.each(['is down', 'refuses it'])(
  'mirror: a record that is erased while the target %s reaches neither the target nor the dead letters',
  async (failure) => {
    await using cluster = await startCluster({ nodes: 1 });
    const { client } = cluster;
    await client.partition('app').appendAll(['secret', 'too large', 'kept']);
    const [stop, written] = [new AbortController(), [] as unknown[]];
    let isErased = false;
    const sink: Sink = {
      batch: { batchRecordsMax: 10, batchBytesMax: 1000, batchWaitMs: 0 },
      async write(partition, records) {
        const record = records[0] as SinkRecord;
        const value = JSON.parse(Buffer.from(record.value ?? []).toString());
        if (!isErased) {
          isErased = (await client.erase('app', 'secret')).isComplete;
          throw failure === 'is down' ? new Error('down') : neverAccepted(partition, record, 'too large');
        }
        if (value === 'too large') throw neverAccepted(partition, record, 'too large');
        if (written.push(value) && value === 'kept') stop.abort();
        return 1;
      },
      async [Symbol.asyncDispose]() {},
    };
    using _open = vi.spyOn(KafkaSink, 'open').mockResolvedValue(sink as KafkaSink);
    await mirror(client, 'app', {
      to: 'kafka://target/logs',
      deadLetter: 'dead',
      signal: stop.signal,
      onError() {},
    });
    expect([written, await allValues(client.partition('dead').entries())]).toEqual([['kept'], ['too large']]);
  },
);
