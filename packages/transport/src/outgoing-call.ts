/** The interface between an outgoing call and the connection that sends it. */
import { MendlogError } from '@mendlog/core';
import type { Cancellation } from './abandonment.ts';
import { NodeSilence } from './abort-signals.ts';
import type { CallMessage, SubscribeMessage } from './messages.ts';
import type { PendingCall } from './pending-calls.ts';
import type { Lane } from './socket.ts';

export type OutgoingCall = (Omit<CallMessage, 'id'> | Omit<SubscribeMessage, 'id'>) & {
  readonly lane?: Lane | undefined;
  readonly mayAbandon?: boolean | undefined;
};
export type Outcome = Pick<PendingCall, 'resolve' | 'reject' | 'onItem'>;

export interface SentCall {
  /** Cancels the call. Its outcome is never delivered. */
  cancel(): void;
  grant(bytes: number): void;
}

/** Sends a call. If it throws, nothing was sent. The outcome is never delivered synchronously. */
export type SendCall = (call: OutgoingCall, outcome: Outcome) => SentCall;

/** Like `send`, but an abort rejects the call with CONNECTION_LOST. Throws if already aborted. */
export function sendUntilAborted(
  send: SendCall,
  call: OutgoingCall,
  outcome: Outcome,
  signal: Cancellation | undefined,
): SentCall {
  // Fast path: most calls have no signal.
  if (signal === undefined) return send(call, outcome);
  const { path } = call;
  if (signal.aborted) throw new MendlogError('CONNECTION_LOST', `${path} was aborted before it was sent`);
  const forget = () => signal.removeEventListener('abort', abort);
  const { resolve, reject, onItem } = outcome;
  const sent = send(call, {
    onItem,
    resolve(data) {
      forget();
      resolve(data);
    },
    reject(error) {
      forget();
      reject(error);
    },
  });
  const cancel = () => {
    forget();
    sent.cancel();
  };
  const abort = () => {
    cancel();
    const { reason } = signal;
    const why = reason instanceof NodeSilence ? `${reason.message} during` : 'the caller aborted';
    reject(new MendlogError('CONNECTION_LOST', `${why} ${path}`));
  };
  signal.addEventListener('abort', abort);
  return { cancel, grant: (bytes) => sent.grant(bytes) };
}
