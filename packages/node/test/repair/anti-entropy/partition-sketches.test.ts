import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { chunksOf, type PartitionSummary } from '@mendlog/core';
import { EMPTY_REPLICA } from '@mendlog/core/repair';
import { fingerprintOf } from '@mendlog/storage/formats';
import { counters } from '@mendlog/test-support/records';
import { kernel, tagKeyOf } from '@mendlog/test-support/test-store';
import { expect, test } from 'vitest';
import { PartitionSketches } from '../../../src/repair/anti-entropy/partition-sketches.ts';

function liveBytes(): number {
  setFlagsFromString('--expose-gc');
  runInNewContext('gc')();
  return process.memoryUsage().heapUsed;
}

const summaryOf = (partition: string, trimmedTo: number) =>
  ({ ...EMPTY_REPLICA, partition, trimmedTo }) as PartitionSummary;

test('partition sketches: a dropped partition takes under 128 bytes, however often it has changed', () => {
  const names = counters(1, 20_000).map((i) => `p${i}`);
  const peers = ['b', 'c'];
  const sketches = new PartitionSketches(kernel, tagKeyOf('p'));
  const before = liveBytes();
  for (const trimmedTo of [1, 2])
    for (const chunk of chunksOf(names, 500))
      sketches.update(chunk.map((name) => ({ partition: name, summary: summaryOf(name, trimmedTo), peers })));
  expect((liveBytes() - before) / names.length).toBeLessThan(128);
  const isKnown = (trimmedTo: number) => sketches.hasFingerprint(fingerprintOf(summaryOf('p7', trimmedTo)));
  expect([isKnown(1), isKnown(2)]).toEqual([false, true]);
});
