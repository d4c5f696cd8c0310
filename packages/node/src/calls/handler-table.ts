/** The handlers of a process, indexed for dispatch. */

import type { Handlers } from '../replication/protocol/handler-types.js';
import type { RequestCaller } from '../replication/protocol/request-caller.js';
import type { binaryCalls } from './all-calls.js';
import type { HandlerTable } from './call-pipeline.js';

export type NodeHandlers = {
  readonly [Subject in keyof typeof binaryCalls]: Handlers<(typeof binaryCalls)[Subject]>;
};

/** A gateway holds no replica. */
export type GatewayHandlers = Omit<NodeHandlers, 'peer'>;

export function handlerTableOf(handlers: NodeHandlers | GatewayHandlers): HandlerTable {
  const table = new Map<string, (input: unknown, caller: RequestCaller) => unknown>();
  // The input is validated against the call's declaration before the handler runs.
  for (const [subject, calls] of Object.entries(handlers))
    for (const [name, handler] of Object.entries<(...args: never[]) => unknown>(calls))
      table.set(`${subject}.${name}`, (input, caller) => Reflect.apply(handler, undefined, [input, caller]));
  return table;
}
