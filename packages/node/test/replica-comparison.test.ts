// How long one comparison of the replicas is shown to whoever looks.
import { timers } from '@mendlog/transport/timers';
import { afterEach, expect, test, vi } from 'vitest';
import { replicaComparison } from '../src/calls/cluster/replicas.js';

afterEach(() => {
  vi.restoreAllMocks();
});

test('replicas: an answer that waited for a silent node is not shown for minutes', async () => {
  let nowMs = 0;
  vi.spyOn(timers, 'now').mockImplementation(() => nowMs);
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
  const sources = { peers, placement: { primaries: () => [] } };
  const compare = replicaComparison(sources as unknown as Parameters<typeof replicaComparison>[0]);
  expect(await compare()).toMatchObject({ unreachable: ['n1'] });
  isSilent = false;
  nowMs += 10_000;
  expect(await compare()).not.toHaveProperty('unreachable');
});
