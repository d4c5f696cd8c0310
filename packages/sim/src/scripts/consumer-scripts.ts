/** Scripts in which a record arrives at the one moment at which a consumer could overlook it (I21) or split its write (I38). */

import { textCodec } from '@mendlog/client';
import { packItems } from '@mendlog/core';
import { BALLOTS_PARTITION } from '@mendlog/core/extensions';
import { recordName } from '../cluster/disk.ts';
import { Deliveries } from '../invariants/deliveries.ts';
import { plant } from './replica-steps.ts';
import { PARTITION, recordOf, ScriptedCluster, type Scripts, TRIMMED_PARTITION } from './scripted-cluster.ts';
import { expectOk, mentions, refusePublishing, SERIAL, startSerial } from './serial-steps.ts';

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

  async 'the partition of a worker that has stopped goes to another'(world) {
    // With more nodes, a second report of the change would give the partition another turn.
    const s = await ScriptedCluster.start(world, 'a');
    let turns = 0;
    for (const host of ['consumer1', 'consumer2']) {
      const stop = new AbortController();
      const fail = (): never => {
        turns++;
        stop.abort();
        throw new Error('the handler fails');
      };
      void s
        .connect(host)
        .consume('strict-*', 'mirror', fail, { codec: textCodec, signal: stop.signal, onError() {} });
    }
    await s.sleep(1000);
    recordOf(await s.client().append());
    await world.eventually(
      'I21',
      () => (turns < 2 ? 'an unhandled record gets no turn' : undefined),
      DELIVERY_MS,
    );
  },

  async 'a consumer gets a serial write whole, although its replica has only a part of it'(world) {
    const { s, client } = await startSerial(world);
    const sizes: number[] = [];
    const partition = s.connect('consumer', 'c').partition(SERIAL, { codec: textCodec });
    void partition.consume('totals', ({ length }) => void sizes.push(length), { batchRecordsMax: 1 });
    await s.until('the consumer has caught up', () => sizes.length === 1);
    const isPublished = (input: unknown): boolean =>
      mentions(input, 'part 1') && !mentions(input, BALLOTS_PARTITION);
    refusePublishing(s, 'bc', 'part 1');
    const held = s.holdIf('bc', 'requests', ['peer.store', 'peer.propose'], isPublished);
    const writing = client.write({ writes: ['part 1', 'part 2'].map((value) => ({ key: null, value })) });
    await s.until('the owner has stored the write', () => s.monitors.ledger.all(SERIAL).length === 3);
    // A repair can end a page anywhere.
    const part = s.monitors.ledger
      .all(SERIAL)
      .flatMap(({ frame }) => (mentions(frame, 'part 1') ? [frame] : []));
    for (const id of 'bc') await s.node(id).storage.store.apply([packItems(SERIAL, part)], []);
    await s.sleep(150);
    held.release();
    await expectOk(writing);
    await s.until('the write is handled', () => sizes.length > 1);
    s.expect('I38', sizes[1] === 2, 'a batch has a part of a write');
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
