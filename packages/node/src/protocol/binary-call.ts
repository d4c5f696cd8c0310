/**
 * Declares an RPC of the binary protocol: its input schema and its response type, which is not validated at
 * run time. The handlers are in a table of the same shape (Handlers).
 */
import type { z } from 'zod';
import {
  type CallPolicy,
  type CallType,
  type DeclaredPolicy,
  policyOf,
  type Route,
  type Scope,
} from './call-policy.ts';

export interface BinaryCall<Type extends string, Input extends z.ZodType, Output, R = Route, S = Scope> {
  readonly declared: CallPolicy<Type, R, S> & {
    readonly input: Input;
    /** A marker for the type of the response, or of each item of a subscription. It is never set at run time. */
    readonly answers?: Output;
  };
}

/** Returns the builder for one type of RPC, which is used as `query(Input, policy).returns<Output>()`. */
function declaring<Type extends CallType>(type: Type) {
  return <Input extends z.ZodType, R extends Route, S extends Scope>(
    input: Input,
    policy: DeclaredPolicy<Type, z.output<Input>, R, S>,
  ) => ({
    returns: <Output>(): BinaryCall<Type, Input, Output, R, S> => ({
      declared: { ...policyOf<Type, R, S>(type, policy), input },
    }),
  });
}

export const query = declaring('query');
export const mutation = declaring('mutation');
export const subscription = declaring('subscription');
