// How a repair job compares a partition with one peer after another ("visits"), without a slow peer delaying the
// others.
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { PeerVisits } from '../../../src/repair/anti-entropy/peer-visits.ts';
import { fakedRuntime } from '../../support/record-copier.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

test('peer visits: a slow peer holds up neither the rest of its job nor other jobs, and is not cut off', async () => {
  const visits = new PeerVisits(fakedRuntime);
  const visited: string[] = [];
  const onWaiting = vi.fn();
  const visit = async (nodeId: string) => {
    if (nodeId === 'slow') await fakedRuntime.pause(60_000);
    visited.push(nodeId);
    return false;
  };
  const tour = { nodes: ['slow', 'fast'], visit, onWaiting };
  const first = visits.run(tour);
  await vi.advanceTimersByTimeAsync(1000);
  expect(onWaiting).toHaveBeenCalledWith(['slow']);
  expect(await visits.run(tour)).toEqual(['slow']);
  await vi.advanceTimersByTimeAsync(60_000);
  expect([await first, visited, visits.isOccupied('slow')]).toEqual([[], ['fast', 'fast', 'slow'], false]);
});

test('peer visits: a peer that always has news is visited three times', async () => {
  const visit = vi.fn(async (_: string) => true);
  await new PeerVisits(fakedRuntime).run({ nodes: ['a', 'b'], visit, onWaiting() {} });
  expect(visit.mock.calls.join('')).toBe('ababab');
});
