/** The handlers of a process, indexed for dispatch. */

import type { Handlers, HandlersWith } from '../../protocol/handler-types.js';
import type { RequestCaller } from '../../protocol/request-caller.js';
import { binaryCalls } from './all-calls.js';
import type { Declaration, HandlerTable } from './call-pipeline.js';

export type NodeHandlers = {
  readonly [Subject in keyof typeof binaryCalls]: Handlers<(typeof binaryCalls)[Subject]>;
};

/** The handlers of a gateway. It holds no replica, so it serves no `peer` calls. */
export type GatewayHandlers = Omit<NodeHandlers, 'peer'>;

type ClientCalls = Omit<typeof binaryCalls, 'peer'>;

/** The handlers of the clients' calls whose declarations match `Policy`. */
export type SomeHandlers<Policy> = {
  readonly [Subject in keyof ClientCalls as keyof HandlersWith<ClientCalls[Subject], Policy> extends never
    ? never
    : Subject]: HandlersWith<ClientCalls[Subject], Policy>;
};

export type Handler = (input: unknown, caller: RequestCaller) => unknown;

export interface NamedCall {
  readonly subject: string;
  readonly name: string;
  readonly declared: Declaration;
}

/** Finds a call in a table that is grouped by subject. */
export function entryOf<Entry = Handler>(table: object, { subject, name }: NamedCall): Entry {
  return Reflect.get(Reflect.get(table, subject), name);
}

/** Returns the `given` handlers together with those that `derive` returns for the clients' calls. */
export function withDerivedHandlers(
  given: object,
  derive: (call: NamedCall) => Handler | undefined,
): GatewayHandlers {
  const { peer: _, ...clientCalls } = binaryCalls;
  const subjects = Object.entries(clientCalls).map(([subject, calls]) => {
    const handlers: Record<string, Handler | undefined> = { ...Reflect.get(given, subject) };
    for (const [name, { declared }] of Object.entries(calls))
      handlers[name] = derive({ subject, name, declared }) ?? handlers[name];
    return [subject, handlers];
  });
  return Object.fromEntries(subjects);
}

export function handlerTableOf(handlers: NodeHandlers | GatewayHandlers): HandlerTable {
  const table = new Map<string, Handler>();
  // The input is validated against the call's declaration before the handler runs.
  for (const [subject, calls] of Object.entries(handlers))
    for (const [name, handler] of Object.entries<(...args: never[]) => unknown>(calls))
      table.set(`${subject}.${name}`, (input, caller) => Reflect.apply(handler, undefined, [input, caller]));
  return table;
}
