/**
 * The client for web pages behind TanStack Query, whose hooks for React, Vue and others take the same options:
 * `node examples/src/tanstack-query.ts`.
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { MutationObserver, QueryClient, QueryObserver } from '@tanstack/query-core';
import { createNode } from 'mendlog';
import { createClient } from 'mendlog/browser';

const dataDir = await mkdtemp(join(tmpdir(), 'mendlog-example-'));
{
  await using node = await createNode({ dataDir });
  const client = createClient({ url: node.url });
  const orders = client.partition('orders');
  const queries = new QueryClient();

  // In React: useQuery({ queryKey, queryFn }).
  const latest = new QueryObserver(queries, {
    queryKey: ['orders'],
    queryFn: () => Array.fromAsync(orders.scan({ reverse: true, limit: 10 })),
  });
  const unsubscribe = latest.subscribe(({ data, isFetching }) => {
    if (data !== undefined && !isFetching)
      console.log(data.map(({ value }) => value).join(', ') || 'no orders yet');
  });
  await latest.refetch({ cancelRefetch: false });

  // In React: useMutation({ mutationFn, onSuccess }).
  const order = new MutationObserver(queries, {
    mutationFn: (item: string) => orders.append(item),
    onSuccess: () => queries.invalidateQueries({ queryKey: ['orders'] }),
  });
  await order.mutate('tea');
  await order.mutate('milk');

  unsubscribe();
  queries.clear();
  client.close();
}
await rm(dataDir, { recursive: true });
