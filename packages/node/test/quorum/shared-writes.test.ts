import { LIMITS, packItems } from '@mendlog/core';
import { expect, test } from 'vitest';
import { LOCAL_CALLER } from '../../src/protocol/request-caller.ts';
import { sharingCalls } from '../../src/quorum/route-writes.ts';

test('shared writes: only alike writes to one node share a call, and each gets its own outcome', async () => {
  const calls: string[] = [];
  const send = sharingCalls(async (nodeId, groups) => {
    calls.push(`${nodeId} ${groups.map(({ partition }) => partition)}`);
    if (nodeId === 'frozen') await new Promise(() => {});
    return groups.map(({ partition }) => ({ ok: false, error: { code: 'TRIMMED', message: partition } }));
  });
  const write = (partition: string, { nodeId = 'n1', bytes = 1, how = {} } = {}) =>
    send(
      nodeId,
      [packItems(partition, [new Uint8Array(bytes)])],
      { mayShareCall: true, ...how },
      LOCAL_CALLER,
    );
  void write('x', { nodeId: 'frozen' });
  const outcomes = await Promise.all([
    write('a'),
    write('b', { how: { level: 'ALL' } }),
    write('c', { how: { mayShareCall: false } }),
    write('d'),
    write('e', { bytes: LIMITS.batchBytesTarget }),
  ]);
  expect(outcomes).toMatchObject([...'abcde'].map((message) => [{ error: { message } }]));
  expect(calls.sort()).toEqual(['frozen x', 'n1 a,d', 'n1 b', 'n1 c', 'n1 e']);
});

test('shared writes: custom levels share a call only if they are equal', async () => {
  const calls: unknown[] = [];
  const send = sharingCalls(async (_, groups, { level }) => {
    calls.push([level, groups.length]);
    return [];
  });
  const groups = [packItems('a', [new Uint8Array(1)])];
  await Promise.all(
    [1, 3, 1].map((w) => send('n1', groups, { mayShareCall: true, level: { r: 1, w } }, LOCAL_CALLER)),
  );
  expect(calls).toEqual([
    [{ r: 1, w: 1 }, 2],
    [{ r: 1, w: 3 }, 1],
  ]);
});
