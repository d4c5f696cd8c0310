/**
 * Subscribes to `records.tail` on a WebSocket. Browsers allow only six HTTP streams per
 * server, and tRPC's own WebSocket link is large because it reconnects, which the feed does by starting over.
 */
import type { TailEvent } from '@mendlog/node';
import { authorization } from '../api.ts';

/** The ping interval. A server that sends nothing for one to two intervals counts as disconnected. */
const PING_MS = 4000;
/** How far the records may fall behind before it is quicker to start over from the newest. */
const LAG_MS_MAX = 3000;

export interface TailOptions {
  readonly query: string | undefined;
  readonly signal: AbortSignal;
  readonly onEvent: (event: TailEvent) => void;
}

/** Opens a tail, and resolves when it has begun or failed. `isLive()` turns false once records may be missed. */
export function openTail(
  partitionId: string,
  { query, signal, onEvent }: TailOptions,
): Promise<{ readonly isLive: () => boolean }> {
  const address = new URL('trpc?connectionParams=1', document.baseURI);
  const socket = new WebSocket(address.href.replace(/^http/, 'ws'));
  let hasBegun = false;
  let isLive = true;
  let isHeard = false;
  /**
   * The lowest delay so far from a record's write to its arrival. It includes the clock offset, so lag is measured from
   * it.
   */
  let delayMsMin = Number.POSITIVE_INFINITY;
  return new Promise((resolve) => {
    const settle = () => resolve({ isLive: () => isLive });
    const close = () => {
      isLive = false;
      window.clearInterval(timer);
      socket.onmessage = null;
      // Browsers log an error when a socket is closed while it connects.
      socket.onopen = () => socket.close();
      if (socket.readyState === WebSocket.OPEN) socket.close();
      settle();
    };
    const timer = window.setInterval(() => {
      if (isHeard && hasBegun) socket.send('PING');
      else close();
      isHeard = false;
    }, PING_MS);
    signal.addEventListener('abort', close);
    socket.onclose = close;
    socket.onopen = () => {
      socket.send(JSON.stringify({ method: 'connectionParams', data: authorization() }));
      const params = { path: 'records.tail', input: { partitionId, query } };
      socket.send(JSON.stringify({ id: 0, method: 'subscription', params }));
    };
    socket.onmessage = ({ data }) => {
      isHeard = true;
      if (data === 'PING') return socket.send('PONG');
      if (data === 'PONG') return;
      const { result } = JSON.parse(data);
      if (result?.type === 'started') return;
      if (result?.type !== 'data') return close();
      const event: TailEvent = result.data.data;
      onEvent(event);
      hasBegun = true;
      settle();
      const newest = event.records.at(-1);
      if (newest === undefined) return;
      const delayMs = performance.now() - newest.timeMs;
      delayMsMin = Math.min(delayMsMin, delayMs);
      if (delayMs - delayMsMin > LAG_MS_MAX) close();
    };
  });
}
