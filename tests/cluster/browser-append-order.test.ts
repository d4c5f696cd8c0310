import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { expect, onTestFinished, test } from 'vitest';
import { createClient } from '../../packages/browser/src/index.ts';

test.each(['events', 'events@serial'])(
  'browser: appends keep their order, with or without keys (%s)',
  async (name) => {
    await using cluster = await BareCluster.start(1);
    const client = createClient({ url: cluster.urlOf('n1') });
    onTestFinished(() => client.close());
    const events = client.partition(name);
    const hasKeys = [true, false, false, true, true, false];
    await Promise.all(hasKeys.map((hasKey, n) => events.append(n, hasKey ? { idempotencyKey: `${n}` } : {})));
    expect(await Array.fromAsync(events.scan(), ({ value }) => value)).toEqual([...hasKeys.keys()]);
  },
);
