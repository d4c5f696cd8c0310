// Calls over a message port: results, errors with their codes, transferred buffers and a failed thread.
import { MessageChannel, receiveMessageOnPort } from 'node:worker_threads';
import { MendlogError } from '@mendlog/core';
import { ThreadCalls } from '@mendlog/transport/threads';
import { expect, onTestFinished, test } from 'vitest';

const METHODS = {
  echo: (value: unknown) => value,
  refuse: () => Promise.reject(new MendlogError('NOT_FOUND', 'no such record')),
  uncloneable: () => () => {},
  hang: () => new Promise(() => {}),
};

function connected() {
  const { port1, port2 } = new MessageChannel();
  onTestFinished(() => port1.close());
  new ThreadCalls(port2, METHODS);
  return { calls: new ThreadCalls<typeof METHODS>(port1, {}), served: port2 };
}

test('thread calls: an error keeps its code, and what cannot be cloned fails only its call', async () => {
  const { calls } = connected();
  await expect(calls.call('refuse', undefined)).rejects.toEqual(
    new MendlogError('NOT_FOUND', 'no such record'),
  );
  await expect(calls.call('echo', () => {})).rejects.toMatchObject({ code: 'BAD_REQUEST' });
  await expect(calls.call('uncloneable', undefined)).rejects.toMatchObject({ code: 'BAD_REQUEST' });
  expect(await calls.call('echo', 0)).toBe(0);
});

test('thread calls: a buffer is moved rather than copied', async () => {
  const bytes = Uint8Array.of(1, 2);
  expect(await connected().calls.call('echo', bytes, [bytes.buffer])).toEqual(Uint8Array.of(1, 2));
  expect(bytes.length).toBe(0);
});

test('thread calls: the first call is posted at once, as a process that exits needs it', () => {
  const { calls, served } = connected();
  void calls.call('echo', 1);
  expect(receiveMessageOnPort(served)).toBeDefined();
});

test('thread calls: a failure rejects the calls in flight and later ones', async () => {
  const { calls } = connected();
  const [hanging, failure] = [calls.call('hang', undefined), new MendlogError('CLOSED', 'it ended')];
  calls.fail(failure);
  await expect(hanging).rejects.toBe(failure);
  await expect(calls.call('echo', 1)).rejects.toBe(failure);
});
