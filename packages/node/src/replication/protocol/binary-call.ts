/**
 * A call of a binary connection, declared once: what it takes, and the type of what it answers, which nobody checks. What
 * answers it stands in a table of the same shape (Handlers).
 */
import type { z } from 'zod';
import type { Needs } from './identity.js';

export interface BinaryCall<Type extends string, Input extends z.ZodType, Output> {
  readonly declared: {
    readonly type: Type;
    readonly input: Input;
    /** What a token must allow for it: what says nothing is for those who may do everything, as peers may. */
    readonly needs: Needs;
    /** There is no such value: its type says what is answered, or what each item of a subscription is. */
    readonly answers?: Output;
  };
}

/** `query(Input, 'read').answers<Output>()`. */
function declaring<Type extends string>(type: Type) {
  return <Input extends z.ZodType>(input: Input, needs: Needs = 'operate') => ({
    answers: <Output>(): BinaryCall<Type, Input, Output> => ({ declared: { type, input, needs } }),
  });
}

export const query = declaring('query');
export const mutation = declaring('mutation');
export const subscription = declaring('subscription');
