/** The answers of a process, as calls find them. */

import type { Handlers } from '../replication/protocol/handler-types.js';
import type { RequestCaller } from '../replication/protocol/request-caller.js';
import type { binaryCalls } from './all-calls.js';
import type { HandlerTable } from './call-pipeline.js';

export type NodeHandlers = {
  readonly [Subject in keyof typeof binaryCalls]: Handlers<(typeof binaryCalls)[Subject]>;
};

/** A gateway holds no replica. */
export type GatewayHandlers = Omit<NodeHandlers, 'peer'>;

export function handlerTableOf(answers: NodeHandlers | GatewayHandlers): HandlerTable {
  const table = new Map<string, (input: unknown, caller: RequestCaller) => unknown>();
  // The declaration of the call has read the input, or is about to.
  for (const [subject, calls] of Object.entries(answers))
    for (const [name, answer] of Object.entries<(...asked: never[]) => unknown>(calls))
      table.set(`${subject}.${name}`, (input, caller) => Reflect.apply(answer, undefined, [input, caller]));
  return table;
}
