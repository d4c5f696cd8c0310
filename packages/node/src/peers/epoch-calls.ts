/**
 * Both ends of the peer calls that belong to an epoch. A replica serves such a call only in the caller's epoch, so a
 * quorum never mixes two. Whichever side is behind catches up first, and a coordinator then starts its work over.
 */
import { toMendlogError } from '@mendlog/core';
import type { CallOptions } from '@mendlog/transport/calls';
import { EPOCH_CALLS } from '../protocol/peer-procedures.js';
import type { MembershipView } from './membership-view.js';

type Send = (input: object, options?: CallOptions) => Promise<unknown>;
type Handler = (input: { readonly epoch?: number }, caller: never) => unknown;

/** The calls of a connection, which stay in the current epoch and fail with FENCED once it has ended. */
export function callsInEpoch<Calls extends { readonly peer: object }>(
  call: Calls,
  view: MembershipView,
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
  for (const name of EPOCH_CALLS) {
    const { query, mutate }: { query: Send; mutate: Send } = Reflect.get(call.peer, name);
    Object.defineProperty(peer, name, { value: { query: bound(query), mutate: bound(mutate) } });
  }
  return Object.create(call, { peer: { value: peer } });
}

/** Makes the handlers reject other epochs, and lets a barrier wait for the calls that they have admitted. */
export function handlersInEpoch<Handlers extends object>(handlers: Handlers, view: MembershipView): Handlers {
  const guarded =
    (handler: Handler): Handler =>
    (input, caller) => {
      // @mutation repairs-bypass-the-epoch
      const { epoch = 0 } = input;
      const serve = (): unknown => {
        // Epoch 1 has the quorums of epoch 0, whose calls go out without waiting for a catch-up.
        // @mutation old-epoch-served
        view.expect(epoch === 0 && view.epoch === 1 ? 1 : epoch);
        const result = handler(input, caller);
        return result instanceof Promise ? view.within(view.epoch, () => result) : result;
      };
      return epoch > view.epoch ? view.reach(epoch).then(serve) : serve();
    };
  return {
    ...handlers,
    ...Object.fromEntries(EPOCH_CALLS.map((name) => [name, guarded(Reflect.get(handlers, name) as Handler)])),
  };
}
