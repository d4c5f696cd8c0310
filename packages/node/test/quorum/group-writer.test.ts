// Appends that the receiving process retries, against real replicas behind a link that loses messages.
import { type ErrorCode, encodePacked, frameKeyAt, itemAt, MendlogError, packItems } from '@mendlog/core';
import { refusedWrite } from '@mendlog/core/quorum';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { decodeScheduler } from '../../src/api/http/decode-scheduler.ts';
import { plainEvents } from '../../src/extensions/ingest/plain-events.ts';
import { storeEvents } from '../../src/extensions/ingest/store-events.ts';
import { unpackOutcomes } from '../../src/protocol/packed-writes.ts';
import { LOCAL_CALLER } from '../../src/protocol/request-caller.ts';
import { GroupWriter, SENDS_MAX } from '../../src/quorum/group-writer.ts';

const VALUES = ['"a"', '"b"', '"c"'].map((text) => Buffer.from(text));
const runtime = { ...systemRuntime, pause: () => systemRuntime.pause(0) };
let cluster: BareCluster;
let partitions = 0;

beforeAll(async () => {
  cluster = await BareCluster.start(3);
});
afterAll(() => cluster[Symbol.asyncDispose]());

/** What happens to a send: all or the first of its records are stored but the response is lost, or it fails unsent. */
type Fault = 'response lost' | 'first stored' | ErrorCode;

function appendThrough(faults: readonly Fault[], level: 'QUORUM' | 'ONE' = 'QUORUM') {
  const partition = `p${++partitions}`;
  let sends = 0;
  const attempts: number[] = [];
  const writer = new GroupWriter(runtime, {
    isStandalone: false,
    async write(groups, { settles }) {
      if (settles) {
        const input = { packed: encodePacked(groups), consistency: level };
        return unpackOutcomes(await cluster.ask('n1', ({ batches }) => batches.settle.mutate(input)));
      }
      attempts.push(...groups.map(({ bytes }) => frameKeyAt(bytes, 0).attempt));
      const fault = faults[sends++];
      const refused = (code: ErrorCode) => [refusedWrite(new MendlogError(code, 'injected'))];
      if (fault !== undefined && fault !== 'response lost' && fault !== 'first stored') return refused(fault);
      const packed = encodePacked(
        fault === 'first stored' ? groups.map((group) => packItems(partition, [itemAt(group, 0)])) : groups,
      );
      const outcomes = await cluster.ask('n1', ({ batches }) =>
        batches.write.mutate({ packed, consistency: level }),
      );
      return fault === undefined ? unpackOutcomes(outcomes) : refused('CONNECTION_LOST');
    },
  });
  return {
    partition,
    sends: () => sends,
    attempts,
    written: writer.append(VALUES, { partition, level, caller: LOCAL_CALLER }),
  };
}

test.each<[Fault[], number]>([
  [['response lost'], 1],
  [['CONNECTION_LOST'], 1],
  [['INTERNAL'], 1],
  [['UNREACHABLE', 'response lost', 'OVERLOADED'], 1],
  [['first stored'], 2],
  [['CONNECTION_LOST', 'response lost'], 1],
])('group writer: one copy remains after %j, from counter %i', async (faults, firstCounter) => {
  const { partition, written } = appendThrough(faults);
  expect(await written).toMatchObject({ firstCounter });
  expect(await cluster.contents(partition, 'ALL')).toEqual(['a', 'b', 'c']);
});

test('group writer: retries are bounded, and an unknown outcome stays unknown', async () => {
  const { written, sends } = appendThrough(['WRITE_TIMEOUT', ...Array<Fault>(100).fill('UNREACHABLE')]);
  await expect(written).rejects.toMatchObject({ code: 'WRITE_TIMEOUT' });
  expect(sends()).toBe(SENDS_MAX);
});

test.each(['OVERLOADED', 'DISK_FULL', 'FORBIDDEN'] as const)(
  'group writer: %s is not retried',
  async (code) => {
    await expect(appendThrough([code]).written).rejects.toMatchObject({ code });
  },
);

test.each([
  [{ missing: ['n2'], withoutVote: [] }, 2],
  [{ missing: ['n2'], withoutVote: ['n3'] }, 1],
  [{ missing: ['n2', 'n3'] }, 1],
])('group writer: UNAVAILABLE is retried only if the level may still be met (%j)', async (details, sends) => {
  const errors = [
    new MendlogError('UNAVAILABLE', 'injected', { details }),
    new MendlogError('DISK_FULL', 'injected'),
  ];
  const writer = new GroupWriter(runtime, {
    isStandalone: false,
    write: () => Promise.reject(errors.shift()),
  });
  await expect(
    writer.append(VALUES, { partition: 'p', level: undefined, caller: LOCAL_CALLER }),
  ).rejects.toMatchObject({ code: sends === 1 ? 'UNAVAILABLE' : 'DISK_FULL' });
  expect(2 - errors.length).toBe(sends);
});

test('group writer: two large batches of a partition are in flight, and the others wait a bounded time', async () => {
  let nowMs = 0;
  const held: (() => void)[] = [];
  const writer = new GroupWriter(
    { ...runtime, now: () => nowMs },
    {
      isStandalone: false,
      write: () =>
        new Promise((resolve) =>
          held.push(() => resolve([{ ok: true, firstCounter: 1, origin: '', acks: 1, level: 'ONE' }])),
        ),
    },
  );
  const append = () =>
    writer.appendBatch(Array(1000).fill(VALUES[0]), {
      partition: 'p',
      level: undefined,
      caller: LOCAL_CALLER,
    });
  const outcomes = Promise.allSettled([append(), append(), append(), append()]);
  await runtime.nextIteration();
  expect(held).toHaveLength(2);
  held.shift()?.();
  await runtime.nextIteration();
  expect(held).toHaveLength(2);
  nowMs = 60_000;
  for (const release of held) release();
  expect(await outcomes).toMatchObject([
    { value: {} },
    { value: {} },
    { value: {} },
    { reason: { code: 'OVERLOADED' } },
  ]);
});

test('group writer: a body that fails midway reports what is stored', async () => {
  let batches = 0;
  const source = plainEvents(Buffer.alloc(20_000, 'a\n'), 'p', '');
  const stored = storeEvents(
    { ...source, account: { take: () => undefined }, nextSlice: decodeScheduler(runtime), onDecoded() {} },
    {
      runtime,
      caller: LOCAL_CALLER,
      async append() {
        if (++batches === 2) throw new MendlogError('DISK_FULL', 'injected');
      },
    },
  );
  await expect(stored).rejects.toMatchObject({ code: 'DISK_FULL', details: { records: 4096 } });
  expect(batches).toBe(2);
});

test('group writer: at ONE, a retry succeeds on the last replica; at QUORUM, nothing is resent without its lookup', async () => {
  await cluster.stop('n2');
  await cluster.stop('n3');
  const { partition, written } = appendThrough(['response lost'], 'ONE');
  await written;
  const page = await (await fetch(`${cluster.urlOf('n1')}/api/scan/${partition}?consistency=ONE`)).json();
  expect(page.records).toHaveLength(3);
  const atQuorum = appendThrough(['CONNECTION_LOST']);
  await expect(atQuorum.written).rejects.toMatchObject({ code: 'WRITE_TIMEOUT' });
  expect(atQuorum.attempts).toEqual([0]);
});
