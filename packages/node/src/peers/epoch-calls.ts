/**
 * Ties peer calls to a membership epoch, on both the calling and the serving side. A replica serves such a call only in
 * the caller's epoch, so a quorum never mixes two epochs. Whichever side is behind catches up first, and a coordinator
 * then restarts its requests.
 */

import { toMendlogError } from '@mendlog/core';
import type { CallOptions } from '@mendlog/transport/calls';
import { epochCalls, type PeerCallTable } from '../protocol/peer-procedures.ts';
import type { MembershipView } from './membership-view.ts';

type Send = (input: object, options?: CallOptions) => Promise<unknown>;
type Handler = (input: { readonly epoch?: number }, caller: never) => unknown;

/** Wraps a connection's calls so that they carry the current epoch, and fail with FENCED once that epoch has ended. */
export function callsInEpoch<Calls extends { readonly peer: object }>(
  call: Calls,
  view: MembershipView,
  extensionCalls: PeerCallTable = {},
): Calls {
  const { epoch } = view;
  const bound =
    (send: Send): Send =>
    async (input, options) => {
      view.expect(epoch);
      try {
        return await send({ ...input, epoch }, options);
      } catch (thrown) {
        await view.reach(Number(toMendlogError(thrown).details.epoch ?? 0));
        throw thrown;
      }
    };
  const peer: object = Object.create(call.peer);
  for (const name of epochCalls(extensionCalls)) {
    const { query, mutate }: { query: Send; mutate: Send } = Reflect.get(call.peer, name);
    Object.defineProperty(peer, name, { value: { query: bound(query), mutate: bound(mutate) } });
  }
  return Object.create(call, { peer: { value: peer } });
}

/**
 * Wraps the handlers so that they reject calls from other epochs. Also tracks the calls in progress, so that a
 * membership change can wait for them (MembershipView.drained()).
 */
export function handlersInEpoch<Handlers extends object>(
  handlers: Handlers,
  view: MembershipView,
  extensionCalls: PeerCallTable,
): Handlers {
  const guarded =
    (handler: Handler): Handler =>
    (input, caller) => {
      // @mutation repairs-bypass-the-epoch
      const { epoch = 0 } = input;
      const serve = (): unknown => {
        // Epoch 1 also serves calls from epoch 0. It has the same quorums, and a caller in epoch 0 does not wait to
        // catch up when its call is rejected.
        // @mutation old-epoch-served
        view.expect(epoch === 0 && view.epoch === 1 ? 1 : epoch);
        const result = handler(input, caller);
        return result instanceof Promise ? view.within(view.epoch, () => result) : result;
      };
      return epoch > view.epoch ? view.reach(epoch).then(serve) : serve();
    };
  return {
    ...handlers,
    ...Object.fromEntries(
      epochCalls(extensionCalls).map((name) => [name, guarded(Reflect.get(handlers, name) as Handler)]),
    ),
  };
}
