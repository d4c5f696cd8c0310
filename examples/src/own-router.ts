/** Serves an application's tRPC router and a node's on one port: `node examples/src/own-router.ts`. */
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createTRPCClient, httpLink } from '@trpc/client';
import { initTRPC } from '@trpc/server';
import { createHTTPHandler } from '@trpc/server/adapters/standalone';
import { type AppRouter, createNode } from 'mendlog';
import { z } from 'zod';

const dataDir = await mkdtemp(join(tmpdir(), 'mendlog-example-'));
{
  await using node = await createNode({ dataDir });
  const Order = z.object({ item: z.string() });
  const orders = node.client().partition('orders', { schema: Order });
  const t = initTRPC.create();
  const router = t.router({ order: t.procedure.input(Order).mutation(({ input }) => orders.append(input)) });

  const cookie = `session=${randomUUID()}`;
  const sessions = new Set([cookie]);
  const own = createHTTPHandler({ router, basePath: '/trpc/' });
  const logs = node.handler('/logs', {
    authorize: ({ headers }) => sessions.has(headers.cookie ?? '') && { read: ['orders'] },
  });
  const server = createServer((request, response) => logs(request, response, () => own(request, response)));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = z.object({ port: z.number() }).parse(server.address());

  const url = `http://127.0.0.1:${port}`;
  const shop = createTRPCClient<typeof router>({ links: [httpLink({ url: `${url}/trpc` })] });
  const mendlog = createTRPCClient<AppRouter>({
    links: [httpLink({ url: `${url}/logs/trpc`, headers: { cookie } })],
  });
  await shop.order.mutate({ item: 'tea' });
  const { rows } = await mendlog.search.rows.query({ partition: 'orders', q: 'item:tea', limit: 10 });
  console.log(rows[0]?.item);
  server.close().closeAllConnections();
}
await rm(dataDir, { recursive: true });
