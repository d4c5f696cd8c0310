/** Standard tRPC clients of a node or a gateway, typed end to end by a type-only import. stock-trpc.ts uses them. */

import { createTRPCClient, createWSClient, httpBatchLink, type TRPCClient, wsLink } from '@trpc/client';
import type { AppRouter } from 'mendlog';

export interface TrpcConnection extends AsyncDisposable {
  readonly api: TRPCClient<AppRouter>;
}

export function overHttp(url: string): TrpcConnection {
  // The inputs of queries travel in the URL, which has to stay short.
  const links = [httpBatchLink({ url: `${url}/trpc`, maxItems: 64 })];
  return { api: createTRPCClient<AppRouter>({ links }), [Symbol.asyncDispose]: async () => {} };
}

export function overWebSocket(url: string): TrpcConnection {
  const client = createWSClient({ url: `${url.replace(/^http/, 'ws')}/trpc` });
  return {
    api: createTRPCClient<AppRouter>({ links: [wsLink({ client })] }),
    [Symbol.asyncDispose]: () => client.close(),
  };
}
