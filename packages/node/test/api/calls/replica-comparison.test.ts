import { systemRuntime } from '@mendlog/transport/system-runtime';
import { afterEach, expect, test, vi } from 'vitest';
import { replicaComparison } from '../../../src/api/calls/cluster/replicas.ts';

afterEach(() => {
  vi.restoreAllMocks();
});

test('replicas: a result delayed by an unresponsive node is not cached for long', async () => {
  let nowMs = 0;
  vi.spyOn(systemRuntime, 'now').mockImplementation(() => nowMs);
  let isSilent = true;
  const query = async () => {
    if (!isSilent) return { isAll: true, partitions: [] };
    nowMs += 2000;
    throw new Error('no answer in time');
  };
  const peers = {
    self: 'n2',
    nodeIds: ['n1'],
    connectionTo: () => ({ call: { peer: { held: { query } } } }),
  };
  const sources = { runtime: systemRuntime, peers, placement: { replicaSet: () => [] } };
  const compare = replicaComparison(sources as unknown as Parameters<typeof replicaComparison>[0]);
  expect(await compare()).toMatchObject({ unreachable: ['n1'] });
  isSilent = false;
  nowMs += 10_000;
  expect(await compare()).not.toHaveProperty('unreachable');
});
