/** Scripts in which a record arrives at the one moment at which a consumer could overlook it (I21). */

import { textCodec } from '@mendlog/client';
import { recordName } from '../cluster/disk.ts';
import { Deliveries } from '../invariants/deliveries.ts';
import { plant } from './replica-steps.ts';
import { PARTITION, recordOf, ScriptedCluster, type Scripts, TRIMMED_PARTITION } from './scripted-cluster.ts';

const DELIVERY_MS = 5000;

export const CONSUMER_SCRIPTS: Scripts = {
  async 'a record that arrives during the last batch of a turn gets another turn'(world) {
    const s = await ScriptedCluster.start(world);
    const [client, deliveries] = [s.client(), new Deliveries('pattern consumer', s)];
    const first = recordOf(await client.append({ consistency: 'ALL' }));
    const written = Promise.withResolvers<void>();
    void s.connect('consumer').consume(
      'strict-*',
      'mirror',
      (records) => {
        for (const { version } of records) deliveries.add(PARTITION, version);
        return written.promise;
      },
      { codec: textCodec },
    );
    await s.until('the handler runs', () => deliveries.has(first));
    recordOf(await client.append({ consistency: 'ALL' }));
    // All nodes report the change before the turn commits.
    await s.sleep(200);
    written.resolve();
    await world.eventually('I21', () => deliveries.missing([PARTITION]), DELIVERY_MS);
  },

  async 'a feed reports a partition that is written while it lists the others'(world) {
    const s = await ScriptedCluster.start(world);
    recordOf(await s.client().append({ consistency: 'ALL' }));
    const request = { patterns: ['strict-*'], sinceMs: 0, here: true };
    const reported = new Set<string>();
    for await (const { changes, completeMs } of s.node('a').replica.tails.changes(request, undefined)) {
      for (const { partition } of changes) reported.add(partition);
      if (completeMs !== undefined) break;
      recordOf(await s.client('a', 'strict-1').append({ consistency: 'ALL' }));
    }
    s.expect('I21', reported.has('strict-1'), 'a complete listing lacks a partition');
  },

  async 'retention waits for a record that has arrived below its consumer'(world) {
    const node = { retention: { intervalMs: 200 } };
    const s = await ScriptedCluster.start(world, 'abc', { partitions: [TRIMMED_PARTITION], node });
    const client = s.client('a', TRIMMED_PARTITION);
    for (let i = 0; i < 6; i++) recordOf(await client.append({ consistency: 'ALL' }));
    const stop = new AbortController();
    await client.partition.consume('archive', () => {}, {
      signal: stop.signal,
      onCaughtUp: () => stop.abort(),
    });
    const late = await plant(s, 'abc', 3, TRIMMED_PARTITION);
    await client.partition.update({ retention: { maxRecords: 1 }, waitFor: 'archive' });
    const trimmedTo = (): number => s.machine('a').disk.flushed.trimmedTo(TRIMMED_PARTITION);
    await s.until('retention has trimmed', () => trimmedTo() > 0);
    s.expect(
      'I21',
      trimmedTo() < late.version.counter,
      `${recordName(late)} is trimmed before it is handled`,
    );
  },
};
