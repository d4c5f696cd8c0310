/** The declarations and handlers of a process, indexed for dispatch. */

import type { Handlers, HandlersWith } from '../../protocol/handler-types.ts';
import type { RequestCaller } from '../../protocol/request-caller.ts';
import type { Declaration, HandlerTable } from './call-pipeline.ts';
import type { ReplicaBinaryCalls, ReplicaJsonCalls } from './replica-calls.ts';

/** Declared calls, grouped by subject. */
export type CallTable<Declared = Declaration> = Readonly<
  Record<string, Readonly<Record<string, { readonly declared: Declared }>>>
>;

/** A handler for each call of a table. */
export type HandlersOf<Calls> = { readonly [Subject in keyof Calls]: Handlers<Calls[Subject]> };

/** The handlers of those calls of a table whose declarations match `Policy`. */
export type SomeHandlers<Calls, Policy> = {
  readonly [Subject in keyof Calls as keyof HandlersWith<Calls[Subject], Policy> extends never
    ? never
    : Subject]: HandlersWith<Calls[Subject], Policy>;
};

/** The replica's calls for clients. A gateway holds no replica, so it serves only these, and no `peer` calls. */
export type ClientCalls = ReplicaJsonCalls & Omit<ReplicaBinaryCalls, 'peer'>;

export type ReplicaHandlers = HandlersOf<ClientCalls>;

export type Handler = (input: unknown, caller: RequestCaller) => unknown;

export interface NamedCall<Declared = Declaration> {
  readonly subject: string;
  readonly name: string;
  readonly declared: Declared;
}

export function callsIn<Declared>(table: CallTable<Declared>): NamedCall<Declared>[] {
  return Object.entries(table).flatMap(([subject, calls]) =>
    Object.entries(calls).map(([name, { declared }]) => ({ subject, name, declared })),
  );
}

/** Returns the declarations by path, such as `hints.stats`. */
export function declarationsOf(table: CallTable): ReadonlyMap<string, Declaration> {
  return new Map(callsIn(table).map(({ subject, name, declared }) => [`${subject}.${name}`, declared]));
}

/** Finds a call in a table that is grouped by subject. */
export function entryOf<Entry = Handler>(table: object, { subject, name }: NamedCall): Entry {
  return Reflect.get(Reflect.get(table, subject), name);
}

/** Returns handlers for a table of calls: those that `derive` returns, and otherwise the `given` ones. */
export function withDerivedHandlers<Calls extends CallTable>(
  table: Calls,
  given: object,
  derive: (call: NamedCall) => Handler | undefined,
): HandlersOf<Calls> {
  const subjects = Object.entries(table).map(([subject, calls]) => {
    const handlers: Record<string, Handler | undefined> = { ...Reflect.get(given, subject) };
    for (const [name, { declared }] of Object.entries(calls))
      handlers[name] = derive({ subject, name, declared }) ?? handlers[name];
    return [subject, handlers];
  });
  return Object.fromEntries(subjects);
}

export function handlerTableOf(handlers: ReplicaHandlers): HandlerTable {
  const table = new Map<string, Handler>();
  // The input is validated against the call's declaration before the handler runs.
  for (const [subject, calls] of Object.entries(handlers))
    for (const name of Object.keys(calls)) table.set(`${subject}.${name}`, Reflect.get(calls, name));
  return table;
}
