/** The WebSocket of a standard tRPC client. */
import { createWSClient, type TRPCWebSocketClient } from '@trpc/client';
import { WebSocket } from 'ws';

export function trpcSocket(nodeUrl: string): TRPCWebSocketClient {
  // The client looks for the global one, which Node.js 20 lacks.
  Object.assign(globalThis, { WebSocket });
  return createWSClient({ url: `${nodeUrl.replace('http', 'ws')}/trpc` });
}
