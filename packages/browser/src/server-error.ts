/** Converts tRPC's errors. */
import { type ErrorCode, type ErrorShape, isErrorCode, MendlogError } from '@mendlog/core';

const CODES_BY_STATUS: Readonly<Record<number, ErrorCode>> = { 401: 'UNAUTHORIZED', 403: 'FORBIDDEN' };

/**
 * Converts a tRPC error to a MendlogError. Returns INTERNAL for an error from another kind of server, or with a code
 * from a later release.
 */
export function errorIn(error: unknown): MendlogError {
  const shape = shapeIn(error);
  return shape === undefined
    ? new MendlogError('INTERNAL', 'the server returned an error with an unknown code')
    : MendlogError.fromShape(shape);
}

/**
 * Converts an HTTP response without a result to a MendlogError. The body may be a tRPC error, an HTTP problem details
 * object, or anything that a proxy or the application returned.
 */
export function errorOfResponse(
  status: number,
  body: { error?: unknown; code?: unknown; detail?: unknown } | null,
): MendlogError {
  const shape = shapeIn(body?.error);
  if (shape !== undefined) return MendlogError.fromShape(shape);
  if (isErrorCode(body?.code) && typeof body.detail === 'string')
    return new MendlogError(body.code, body.detail);
  return new MendlogError(
    CODES_BY_STATUS[status] ?? 'INTERNAL',
    `the server responded with status ${status} and no known error`,
  );
}

function shapeIn(error: unknown): ErrorShape | undefined {
  const shape = Object(error).data?.mendlog;
  return isErrorCode(shape?.code) ? shape : undefined;
}
