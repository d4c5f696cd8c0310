/** Converts tRPC's errors. */
import { type ErrorShape, isErrorCode, MendlogError } from '@mendlog/core';

/** Falls back to INTERNAL for errors from other servers, or with a code from a later release. */
export function errorIn(error: unknown): MendlogError {
  const shape = shapeIn(error);
  return shape === undefined
    ? new MendlogError('INTERNAL', 'the server returned an error with an unknown code')
    : MendlogError.fromShape(shape);
}

function shapeIn(error: unknown): ErrorShape | undefined {
  let value = error;
  for (const name of ['data', 'mendlog'])
    value = typeof value === 'object' && value !== null ? Reflect.get(value, name) : undefined;
  const isShape = typeof value === 'object' && value !== null && isErrorCode(Reflect.get(value, 'code'));
  return isShape ? (value as ErrorShape) : undefined;
}
