/**
 * HTTP error responses: problem details (RFC 9457) plus the stable error code. Also lists the errors that
 * each route can return, for the OpenAPI document.
 */
import { ERROR_CODES, type ErrorCode, type ErrorShape } from '@mendlog/core';
import { z } from 'zod';

export const PROBLEM_TYPE = 'application/problem+json';

export const ProblemOutput = z.looseObject({
  type: z.string(),
  title: z.string(),
  status: z.int(),
  detail: z.string(),
  code: z.enum(Object.keys(ERROR_CODES)),
});

/** Errors that any route can return: bad input, access control, limits, shutdown and node failures. */
const ANY_ROUTE: readonly ErrorCode[] = [
  'BAD_REQUEST',
  'UNAUTHORIZED',
  'FORBIDDEN',
  'RATE_LIMITED',
  'OVERLOADED',
  'UNAVAILABLE',
  'UNREACHABLE',
  'CLOSED',
  'CONNECTION_LOST',
];
const ANY_BODY: readonly ErrorCode[] = ['TOO_LARGE', 'UNSUPPORTED_MEDIA_TYPE'];

/** Groups a route's error codes by ascending status. `own` lists the route-specific codes. */
export function codesByStatus(hasBody: boolean, own: readonly ErrorCode[]): Map<number, ErrorCode[]> {
  const codes = new Set([...ANY_ROUTE, ...(hasBody ? ANY_BODY : []), ...own]);
  const sorted = [...codes].sort((a, b) => statusOf(a) - statusOf(b));
  return Map.groupBy(sorted, statusOf);
}

export function problemOf(error: ErrorShape, status = statusOf(error.code)): z.infer<typeof ProblemOutput> {
  return {
    ...error.details,
    type: `urn:mendlog:error:${error.code}`,
    title: error.code,
    status,
    detail: error.message,
    code: error.code,
  };
}

/** The `Retry-After` header (RFC 9110) in seconds, or undefined if the error is not due to load. */
export function retryAfterOf({ code, details }: ErrorShape): string | undefined {
  if (code !== 'OVERLOADED' && code !== 'RATE_LIMITED') return undefined;
  const retryAfterMs = details?.retryAfterMs;
  return String(typeof retryAfterMs === 'number' ? Math.max(1, Math.ceil(retryAfterMs / 1000)) : 1);
}

function statusOf(code: ErrorCode): number {
  return ERROR_CODES[code].httpStatus;
}
