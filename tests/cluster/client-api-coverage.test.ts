// Checks that tests/support/client-api.ts, the suite that runs over every route to a cluster, covers every client
// method.

import { COVERED_METHODS, methodsOf } from '@mendlog/test-support/client-api';
import { startCluster } from '@mendlog/testing';
import { expect, test } from 'vitest';

test('client API: every method is tested on every route (else add it to tests/support/client-api.ts)', async () => {
  await using cluster = await startCluster({ nodes: 1 });
  const methods = methodsOf(cluster.client, cluster.client.partition('log'));
  expect([...COVERED_METHODS].sort()).toEqual([...methods.keys()].sort());
});
