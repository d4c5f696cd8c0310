// The client's retry queue for writes that a node did not store.
import { MendlogError } from '@mendlog/core';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { expect, test } from 'vitest';
import type { NodeConnection } from '../src/connections/pick-and-pool-nodes.ts';
import { RejectedWrites, type ReroutedWrite } from '../src/writes/rejected-writes.ts';

const NODE = {} as NodeConnection;

test('a write that no node stores is sent five times at most', async () => {
  let onDue = () => {};
  const rejected = new RejectedWrites<ReroutedWrite>(systemRuntime, () => onDue());
  const write = { tried: [] };
  let sends = 1;
  for (; rejected.add([write], NODE, new MendlogError('UNAVAILABLE', 'no quorum')); sends++)
    while (rejected.takeDue().length === 0)
      await new Promise<void>((resolve) => {
        onDue = resolve;
      });
  expect({ sends, isEmpty: rejected.isEmpty }).toEqual({ sends: 5, isEmpty: true });
});

test.each(['CONNECTION_LOST', 'WRITE_TIMEOUT', 'INTERNAL', 'BAD_REQUEST'] as const)(
  'a write is not sent again after %s',
  (code) => {
    const rejected = new RejectedWrites<ReroutedWrite>(systemRuntime, () => {});
    expect(rejected.add([{ tried: [] }], NODE, new MendlogError(code, 'failed'))).toBe(false);
  },
);
