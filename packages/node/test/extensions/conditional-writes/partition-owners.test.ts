// The bounds of a node's owners, on ports whose takeovers wait until the test ends them.
import {
  BoundedQueue,
  decodePacked,
  draftOf,
  encodeDrafts,
  MendlogError,
  type PackedGroup,
} from '@mendlog/core';
import { draftKeysOf } from '@mendlog/core/extensions';
import { NO_DEADLINE } from '@mendlog/core/quorum';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { expect, test, vi } from 'vitest';
import type { OwnerPorts } from '../../../src/extensions/conditional-writes/owner-ports.ts';
import { PartitionOwners } from '../../../src/extensions/conditional-writes/partition-owners.ts';

function stalledOwners(limits: object) {
  const takeovers: (() => void)[] = [];
  const takeOver = () =>
    new Promise<never>((_, reject) =>
      takeovers.push(() => reject(new MendlogError('WRITE_TIMEOUT', 'stalled'))),
    );
  const registers: Partial<OwnerPorts['registers']> = { takeOver };
  const ports: Partial<OwnerPorts> = {
    runtime: systemRuntime,
    registers: registers as OwnerPorts['registers'],
  };
  const owners = new PartitionOwners(ports as OwnerPorts, {
    ownersMax: 9,
    requestsMax: 9,
    bytesMax: 9000,
    ...limits,
  });
  const write = async (partition: string): Promise<string> => {
    const drafts = [draftOf({ value: new Uint8Array(74) })];
    const group = decodePacked(encodeDrafts([{ partition, drafts, floor: 0 }]))[0] as PackedGroup;
    const outcome = await owners.write({ write: group, caller: NO_DEADLINE, keys: draftKeysOf(group) });
    return outcome.ok ? 'ok' : outcome.error.code;
  };
  const fail = async (count: number): Promise<void> => {
    await expect.poll(() => takeovers.length).toBe(count);
    for (const end of takeovers.splice(0)) end();
  };
  return { owners, write, fail };
}

test.each([{ ownersMax: 2 }, { requestsMax: 2 }, { bytesMax: 200 }])(
  'owners: refuse writes beyond %o until others have ended',
  async (limit) => {
    const { owners, write, fail } = stalledOwners(limit);
    const admitted = [write('a@serial'), write('b@serial')];
    expect(await write('c@serial')).toBe('OVERLOADED');
    await fail(2);
    expect(await Promise.all(admitted)).toEqual(['UNAVAILABLE', 'UNAVAILABLE']);
    await expect
      .poll(async () => {
        const next = write('c@serial');
        return await Promise.race([next, systemRuntime.nextIteration().then(() => 'admitted')]);
      })
      .toBe('admitted');
    await fail(1);
    await owners.close();
  },
);

test('owners: a stalled partition does not hold up another, and closing refuses what is queued', async () => {
  const { owners, write, fail } = stalledOwners({});
  const first = write('a@serial');
  await systemRuntime.nextIteration();
  const [queued, other] = [write('a@serial'), write('b@serial')];
  await fail(2);
  const closed = owners.close();
  expect(await Promise.all([first, other, queued, write('c@serial')])).toEqual([
    'UNAVAILABLE',
    'UNAVAILABLE',
    'CLOSED',
    'CLOSED',
  ]);
  await closed;
});

test('owners: a queue that refuses writes admits readers', async () => {
  const { owners, write, fail } = stalledOwners({});
  using _full = vi.spyOn(BoundedQueue.prototype, 'hasCapacity').mockReturnValue(false);
  expect(await write('a@serial')).toBe('OVERLOADED');
  const task = owners.run('a@serial', { caller: NO_DEADLINE, bytes: 0, run: async () => 0 });
  const codes = [task, owners.head('a@serial', NO_DEADLINE)].map((read) => read.catch(({ code }) => code));
  await fail(1);
  await owners.close();
  expect(await Promise.all(codes)).not.toContain('OVERLOADED');
});
