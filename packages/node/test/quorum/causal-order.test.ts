// A client's writes keep their order across a failover at consistency ONE, where only the client knows the versions
// that the unreachable coordinator has assigned.
import { createClient } from '@mendlog/client';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { soon } from '@mendlog/test-support/eventually';
import { expect, test } from 'vitest';

test.concurrent.each([
  { of: 'the call', node: {}, call: { consistency: 'ONE' } },
  { of: 'the node', node: { consistency: 'ONE' }, call: {} },
] as const)(
  "order: a client's writes keep their order across a failover at ONE (level of $of)",
  async (level) => {
    await using cluster = await BareCluster.start(3, level.node);
    await using client = createClient({ nodes: Object.values(cluster.urls) });
    const kv = client.partition('kv');
    await kv.append('first', { consistency: 'ALL' });
    const put = (value: string) =>
      soon(
        'a write to succeed',
        () =>
          kv.put('k', value, level.call).then(
            ({ id }) => id,
            () => 0,
          ),
        (id) => id > 0,
      );

    for (const id of ['n2', 'n3']) await cluster.stop(id);
    for (let i = 0; i < 20; i++) await put('old');
    const last = await put('old');
    await cluster.stop('n1');
    await cluster.startAll({}, ['n2', 'n3']);
    expect(await put('new')).toBeGreaterThan(last);

    await cluster.start('n1');
    await cluster.allSeen();
    expect((await kv.get('k', { consistency: 'ALL' }))?.value).toBe('new');
  },
);
