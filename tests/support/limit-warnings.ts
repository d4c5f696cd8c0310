// What a node or gateway reports about the limits on consumers and tails.

import type { Health, NodeCalls } from '@mendlog/node';
import { Connection } from '@mendlog/transport/connection';

/** The cluster's status, followed by the summary of each warning. */
export async function warningsAt(url: string | undefined): Promise<string[]> {
  const { status, limits = [] } = (await (await fetch(`${url}/api/health`)).json()) as Health;
  return [status, ...limits.map(({ summary }) => summary)];
}

/** The highest sample of `mendlog_limit_used` for a limit. */
export async function usedAt(url: string | undefined, limit: string): Promise<number> {
  const text = await (await fetch(`${url}/metrics`)).text();
  const samples = text.matchAll(new RegExp(`^mendlog_limit_used\\{limit="${limit}".* (\\d+)$`, 'gm'));
  return Math.max(...[...samples].map(([, value]) => Number(value)));
}

/** Opens one connection to exactly this address. */
export async function connectTo(url: string): Promise<Pick<Connection<NodeCalls>, 'call'> & Disposable> {
  const connection = new Connection<NodeCalls>({ url });
  await connection.waitUntilOpen(5000);
  return { call: connection.call, [Symbol.dispose]: () => connection.close() };
}
