// The errors of calls name the call, the partition and the caller, whichever way the call fails.

import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { freeBasePort } from '@mendlog/test-support/ports';
import { expect, test } from 'vitest';
import { type Client, createClient, MendlogError, type Partition } from '../src/index.ts';

type Call = (partition: Partition<unknown>, options: { signal?: AbortSignal }) => Promise<unknown>;

const CALLS: readonly (readonly [name: string, call: Call])[] = [
  ['put', (partition, options) => partition.put('key', 1, options)],
  ['delete', (partition, options) => partition.delete('key', options)],
  ['append', (partition, options) => partition.append(1, options)],
  ['append', (partition, options) => partition.append(1, { ...options, idempotencyKey: 'once' })],
  ['get', (partition, options) => partition.get('key', options)],
  ['read', (partition, options) => partition.read(1, options)],
];

/** Makes all calls at once, so that they share their requests and the errors of those. */
async function expectNamedErrors(client: Client): Promise<void> {
  const check = async (partition: string, [name, call]: (typeof CALLS)[number], signal?: AbortSignal) => {
    async function checkout(): Promise<void> {
      await call(client.partition(partition), signal ? { signal } : {});
    }
    const error = await checkout().catch((thrown) => thrown);
    expect(error, `${call}`).toBeInstanceOf(MendlogError);
    expect(error.details, `${call}`).toMatchObject({ call: name, partition });
    expect(error.message.match(/^\w+ on partition \w+: |on partition/g)).toEqual([
      `${name} on partition ${partition}: `,
    ]);
    if (signal === undefined) expect(error.stack, `${call}`).toContain('checkout');
  };
  const { signal } = new AbortController();
  await Promise.all([
    ...['baskets', 'orders'].flatMap((partition) => CALLS.map((call) => check(partition, call))),
    ...CALLS.map((call) => check('baskets', call, signal)),
  ]);
}

test('errors: name the call without a quorum, without a node, and after the client has closed', async () => {
  await using cluster = await BareCluster.start(3);
  await using client = createClient({ nodes: [cluster.urlOf('n1')], timeoutMs: 1000 });
  await client.partition('baskets').put('key', 0);
  await Promise.all([cluster.stop('n2'), cluster.stop('n3')]);
  await expectNamedErrors(client);
  await cluster.stop('n1');
  await expectNamedErrors(client);
  await client.close();
  await expectNamedErrors(client);
});

test('errors: name the call before any node was reached', async () => {
  await using client = createClient({ nodes: [`http://127.0.0.1:${await freeBasePort()}`], timeoutMs: 200 });
  await expectNamedErrors(client);
});

test('errors: the reason of an abort stays as it is, even if it is a MendlogError', async () => {
  await using cluster = await BareCluster.start(1);
  await using client = createClient({ nodes: [cluster.urlOf('n1')] });
  const reason = new MendlogError('CLOSED', 'the application is stopping');
  for (const [, call] of CALLS) {
    const abort = new AbortController();
    const calling = call(client.partition('baskets'), { signal: abort.signal });
    abort.abort(reason);
    await expect(calling).rejects.toBe(reason);
  }
});
