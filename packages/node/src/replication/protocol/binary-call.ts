/**
 * Declares an RPC of the binary protocol: its input schema and its response type, which is not validated at
 * run time. The handlers are in a table of the same shape (Handlers).
 */
import type { z } from 'zod';
import type { Needs } from './identity.js';

export interface BinaryCall<Type extends string, Input extends z.ZodType, Output> {
  readonly declared: {
    readonly type: Type;
    readonly input: Input;
    /** The permission that a token needs. Defaults to `operate`. */
    readonly needs: Needs;
    /** Never set: it only carries the type of the response, or of each item of a subscription. */
    readonly answers?: Output;
  };
}

/** `query(Input, 'read').returns<Output>()`. */
function declaring<Type extends string>(type: Type) {
  return <Input extends z.ZodType>(input: Input, needs: Needs = 'operate') => ({
    returns: <Output>(): BinaryCall<Type, Input, Output> => ({ declared: { type, input, needs } }),
  });
}

export const query = declaring('query');
export const mutation = declaring('mutation');
export const subscription = declaring('subscription');
