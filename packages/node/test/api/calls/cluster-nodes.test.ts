// A gateway repeats a read on another replica only if the first one was cut off from replicas that are running.
import { MendlogError } from '@mendlog/core';
import { expect, test } from 'vitest';
import { Nodes } from '../../../src/api/calls/cluster-nodes.ts';

const unavailable = (...missing: string[]) => new MendlogError('UNAVAILABLE', '', { details: { missing } });
const timeout = new MendlogError('READ_TIMEOUT', '');

/** Node c is down. The calls of each node are just its ID. */
function nodesWith(hasLostQuorum: boolean) {
  const isAlive = (id: string) => id !== 'c';
  const peers = {
    isAlive,
    firstAlive: (ids: string[]) => ids.find(isAlive),
    connectionTo: (id: string) => ({ call: id }),
    fitness: { coordinatorAmong: () => 'a', hasLostQuorum: () => hasLostQuorum, isBypassed: () => false },
  };
  return new Nodes(peers as never, { replicaSet: () => ['a', 'b', 'c'] } as never);
}

test.each([
  ['misses a live replica', unavailable('b', 'c'), false, ['a', 'b']],
  ['misses only one that is down', unavailable('c'), false, ['a']],
  ['times out after it lost its quorum', timeout, true, ['a', 'b']],
  ['times out with a quorum', timeout, false, ['a']],
])('gateway: the nodes that get a read if the first %s', async (_, error, hasLostQuorum, expected) => {
  const nodes = nodesWith(hasLostQuorum);
  const thrownOn: unknown[] = [];
  const throwing = async (id: unknown) => {
    thrownOn.push(id);
    throw error;
  };
  await expect(nodes.forwardRead('p', throwing)).rejects.toBe(error);
  expect(thrownOn).toEqual(expected);

  const lastAsked = await nodes.forwardRead(
    'p',
    async (id) => id,
    () => [error],
  );
  expect(lastAsked).toBe(expected.at(-1));
});
