/**
 * The RPC proxy of a connection: `connection.call.records.get.query(input)`. The available procedures are a
 * type parameter of the connection. Responses are not validated against that type.
 */
import { MendlogError, toMendlogError } from '@mendlog/core';
import type { Cancellation } from './abandonment.ts';
import { NodeSilence } from './abort-signals.ts';
import { CreditWindow } from './flow-control.ts';
import type { CallMessage, SubscribeMessage } from './messages.ts';
import type { PendingCall } from './pending-calls.ts';
import type { Lane } from './socket.ts';

export interface CallOptions {
  /** Aborting rejects the call with CONNECTION_LOST and sends a cancellation to the node. */
  readonly signal?: Cancellation | undefined;
  /** Defaults to the connection's timeout. */
  readonly timeoutMs?: number | undefined;
  /** The parent span of the call. */
  readonly traceparent?: string | undefined;
  /** Overrides the procedure's lane (priority class). Only connections between nodes have lanes. */
  readonly lane?: Lane | undefined;
  /** If false, `Connection.abandon()` leaves the call pending, because no other node could take it over. */
  readonly mayAbandon?: boolean | undefined;
}

export interface Query<Input, Output> {
  /** Calls a read-only procedure. Like all calls, it rejects with a MendlogError. */
  query(input: Input, options?: CallOptions): Promise<Output>;
}

export interface Mutation<Input, Output> {
  mutate(input: Input, options?: CallOptions): Promise<Output>;
}

export interface SubscribeOptions<Item> {
  readonly onData: (item: Item) => void;
  readonly onError?: ((error: unknown) => void) | undefined;
  readonly onComplete?: (() => void) | undefined;
  /**
   * The flow-control window of a consumer that reports consumed items itself. By default, an item counts as consumed
   * when `onData` returns.
   */
  readonly window?: CreditWindow | undefined;
}

export interface Subscription<Input, Item> {
  subscribe(input: Input, options: SubscribeOptions<Item>): { unsubscribe(): void };
}

/** Creates an RPC proxy that sends its calls with `send`. Its nested members are created on first access. */
export function callsOver<Calls extends object>(send: SendCall, defaultTimeoutMs: number, path = ''): Calls {
  const request =
    (type: 'query' | 'mutation') =>
    (input: unknown, options: CallOptions = {}) =>
      new Promise((resolve, reject) => {
        const { timeoutMs = defaultTimeoutMs, traceparent, lane, mayAbandon } = options;
        const call = { type, path, input, timeoutMs, traceparent, lane, mayAbandon };
        try {
          if (options.signal === undefined) send(call, { resolve, reject });
          else sendUntilAborted(send, call, { resolve, reject }, options.signal);
        } catch (error) {
          reject(toMendlogError(error));
        }
      });
  const members = new Map<string, unknown>([
    // The proxy must not look like a promise when it is awaited.
    ['then', undefined],
    ['query', request('query')],
    ['mutate', request('mutation')],
    [
      'subscribe',
      (input: unknown, options: SubscribeOptions<unknown>) => subscribe(send, { path, input }, options),
    ],
  ]);
  const nested = (name: string) => callsOver(send, defaultTimeoutMs, path === '' ? name : `${path}.${name}`);
  return new Proxy(Object.create(null), {
    get(_, name) {
      if (typeof name !== 'string') return undefined;
      if (!members.has(name)) members.set(name, nested(name));
      return members.get(name);
    },
  });
}

function subscribe(
  send: SendCall,
  target: { readonly path: string; readonly input: unknown },
  { onData, onError = () => {}, onComplete = () => {}, window: consumer }: SubscribeOptions<unknown>,
): { unsubscribe(): void } {
  const window = consumer ?? new CreditWindow();
  let sent: SentCall | undefined;
  try {
    sent = send(
      { type: 'subscription', ...target, creditBytes: window.bytes },
      {
        resolve: onComplete,
        reject: onError,
        onItem(item, bytes) {
          window.arrivingBytes = bytes;
          onData(item);
          if (consumer === undefined) window.consumed(bytes);
        },
      },
    );
    window.onGrant(sent.grant);
  } catch (error) {
    onError(toMendlogError(error));
  }
  return { unsubscribe: () => sent?.cancel() };
}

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

/** Like `send`, for a call with one response. An abort rejects it with CONNECTION_LOST. Throws if already aborted. */
function sendUntilAborted(
  send: SendCall,
  call: OutgoingCall,
  { resolve, reject }: Outcome,
  signal: Cancellation,
): void {
  const { path } = call;
  if (signal.aborted) throw new MendlogError('CONNECTION_LOST', `${path} was aborted before it was sent`);
  const forget = () => signal.removeEventListener('abort', abort);
  const sent = send(call, {
    resolve(data) {
      forget();
      resolve(data);
    },
    reject(error) {
      forget();
      reject(error);
    },
  });
  const abort = () => {
    forget();
    sent.cancel();
    const { reason } = signal;
    const why = reason instanceof NodeSilence ? `${reason.message} during` : 'the caller aborted';
    reject(new MendlogError('CONNECTION_LOST', `${why} ${path}`));
  };
  signal.addEventListener('abort', abort);
}
