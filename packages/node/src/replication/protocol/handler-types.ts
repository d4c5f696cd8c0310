/** Derives handler and client types from a table of declared RPCs. */
import type { Mutation, Query, Subscription } from '@mendlog/transport/calls';
import type { z } from 'zod';
import type { BinaryCall } from './binary-call.js';
import type { RequestCaller } from './request-caller.js';

interface Json<Type extends string, Input extends z.ZodType, Output extends z.ZodType> {
  readonly declared: { readonly type: Type; readonly input: Input; readonly output: Output };
}

/** A handler for each RPC in a group, by name. */
export type Handlers<Subject> = { readonly [Name in keyof Subject]: Answer<Subject[Name]> };

type Answer<Call> =
  Call extends Json<string, infer Input, infer Output>
    ? (input: z.output<Input>, caller: RequestCaller) => Given<z.input<Output>>
    : Call extends BinaryCall<'subscription', infer Input, infer Item>
      ? (input: z.output<Input>, caller: RequestCaller) => AsyncIterable<Item>
      : Call extends BinaryCall<string, infer Input, infer Output>
        ? (input: z.output<Input>, caller: RequestCaller) => Given<Output>
        : never;

type Given<Output> = Output | Promise<Output>;

/** The type of a connection's `call` for a table of RPC groups. */
export type CallsOf<Subjects> = {
  readonly [Subject in keyof Subjects]: {
    readonly [Name in keyof Subjects[Subject]]: Asked<Subjects[Subject][Name]>;
  };
};

type Asked<Call> =
  Call extends Json<infer Type, infer Input, infer Output>
    ? AskedAs<Type, z.input<Input>, z.output<Output>>
    : Call extends BinaryCall<infer Type, infer Input, infer Output>
      ? AskedAs<Type, z.input<Input>, Output>
      : never;

type AskedAs<Type, Input, Output> = Type extends 'query'
  ? Query<Input, Output>
  : Type extends 'mutation'
    ? Mutation<Input, Output>
    : Subscription<Input, Output>;
