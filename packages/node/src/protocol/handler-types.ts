/** Derives handler and client types from a table of declared RPCs. */
import type { Mutation, Query, Subscription } from '@mendlog/transport/calls';
import type { z } from 'zod';
import type { BinaryCall } from './binary-call.ts';
import type { RequestCaller } from './request-caller.ts';

interface Json<Type extends string, Input extends z.ZodType, Output extends z.ZodType> {
  readonly declared: { readonly type: Type; readonly input: Input; readonly output: Output };
}

/** A handler for each RPC in a group, by name. */
export type Handlers<Subject> = { readonly [Name in keyof Subject]: HandlerOf<Subject[Name]> };

type HandlerOf<Call> =
  Call extends Json<string, infer Input, infer Output>
    ? (input: z.output<Input>, caller: RequestCaller) => MaybePromise<z.input<Output>>
    : Call extends BinaryCall<'subscription', infer Input, infer Item>
      ? (input: z.output<Input>, caller: RequestCaller) => AsyncIterable<Item>
      : Call extends BinaryCall<string, infer Input, infer Output>
        ? (input: z.output<Input>, caller: RequestCaller) => MaybePromise<Output>
        : never;

type MaybePromise<Output> = Output | Promise<Output>;

/** The type of a connection's `call` for a table of RPC groups. */
export type CallsOf<Subjects> = {
  readonly [Subject in keyof Subjects]: {
    readonly [Name in keyof Subjects[Subject]]: ClientCall<Subjects[Subject][Name]>;
  };
};

type ClientCall<Call> =
  Call extends Json<infer Type, infer Input, infer Output>
    ? CallOfType<Type, z.input<Input>, z.output<Output>>
    : Call extends BinaryCall<infer Type, infer Input, infer Output>
      ? CallOfType<Type, z.input<Input>, Output>
      : never;

type CallOfType<Type, Input, Output> = Type extends 'query'
  ? Query<Input, Output>
  : Type extends 'mutation'
    ? Mutation<Input, Output>
    : Subscription<Input, Output>;

/** The handlers of the RPCs in a group whose declarations match `Policy`. */
export type HandlersWith<Subject, Policy> = {
  readonly [Name in keyof Subject as Subject[Name] extends { readonly declared: Policy }
    ? Name
    : never]: HandlerOf<Subject[Name]>;
};

/** The handlers that a gateway must implement for a group of RPCs: those of the calls that it does not forward. */
export type LocalHandlers<Subject> = HandlersWith<Subject, { route: 'local' }>;

/** The separate handlers that a group of RPCs needs for callers with tokens: those of the calls with `custom` scope. */
export type TokenHandlers<Subject> = HandlersWith<Subject, { scope: 'custom' }>;
