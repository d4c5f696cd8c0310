// The bound on the appends that wait for a batch, on registers whose takeover hangs until the test fails it.
import { LIMITS, MendlogError } from '@mendlog/core';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { expect, test } from 'vitest';
import { FirstUses } from '../../../src/extensions/idempotency/first-uses.ts';
import { LOCAL_CALLER } from '../../../src/protocol/request-caller.ts';

test('first uses: a full queue refuses appends', async () => {
  const takeover = Promise.withResolvers<never>();
  const parts = {
    runtime: systemRuntime,
    registers: { put: () => takeover.promise },
  };
  const firstUses = new FirstUses(parts as never);
  const value = new Uint8Array(LIMITS.valueBytesMax);
  const append = (name: string) =>
    firstUses.append('p', {
      uses: [{ name, names: [name], value, hash: '', batchHash: undefined }],
      caller: LOCAL_CALLER,
      lookedUpIn: undefined,
    });
  const waiting = Array.from({ length: LIMITS.writeQueueBytesMax / value.length }, (_, i) => append(`${i}`));
  await expect(append('over')).rejects.toMatchObject({ code: 'OVERLOADED' });
  await systemRuntime.nextIteration();
  takeover.reject(new MendlogError('DISK_FULL', 'planted'));
  expect(new Set(await Promise.all(waiting.map((one) => one.catch(({ code }) => code))))).toEqual(
    new Set(['DISK_FULL']),
  );
});
