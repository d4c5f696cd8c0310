import type { CallOptions } from '@mendlog/transport/calls';
import type { PeerConnection } from '../../peers/peer-heartbeats.ts';

type Send = (input: unknown, options?: CallOptions) => Promise<unknown>;

/** A connection whose peer calls reject with CONNECTION_LOST once the signal aborts, even if the peer hangs. */
export function abortablePeer({ call }: PeerConnection, signal: AbortSignal): PeerConnection {
  const bound =
    (send: Send): Send =>
    (input, options) =>
      send(input, { ...options, signal });
  const peer = new Proxy(
    {},
    {
      get(_, name) {
        const { query, mutate }: { query: Send; mutate: Send } = Reflect.get(call.peer, name);
        return { query: bound(query), mutate: bound(mutate) };
      },
    },
  );
  return { call: Object.create(call, { peer: { value: peer } }) };
}
