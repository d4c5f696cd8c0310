/** Converts a thrown value to the error that callers see: code, message and details, never a stack trace. */
import { type ErrorCode, type ErrorShape, LIMITS, MendlogError } from '@mendlog/core';
import { TRPCError } from '@trpc/server';
import { ZodError, type ZodType } from 'zod';

type TrpcCode = TRPCError['code'];

const ISSUES_NAMED_MAX = 5;
const FAULT_CHARS_MAX = 200;

const TRPC_CODE_OF_STATUS: Readonly<Record<number, TrpcCode>> = {
  400: 'BAD_REQUEST',
  401: 'UNAUTHORIZED',
  403: 'FORBIDDEN',
  404: 'NOT_FOUND',
  405: 'METHOD_NOT_SUPPORTED',
  409: 'CONFLICT',
  412: 'PRECONDITION_FAILED',
  413: 'PAYLOAD_TOO_LARGE',
  415: 'UNSUPPORTED_MEDIA_TYPE',
  421: 'BAD_REQUEST',
  429: 'TOO_MANY_REQUESTS',
  503: 'SERVICE_UNAVAILABLE',
  504: 'GATEWAY_TIMEOUT',
};

const CODE_OF_TRPC_CODE: Partial<Record<TrpcCode, ErrorCode>> = {
  PARSE_ERROR: 'BAD_REQUEST',
  BAD_REQUEST: 'BAD_REQUEST',
  NOT_FOUND: 'NOT_FOUND',
  METHOD_NOT_SUPPORTED: 'METHOD_NOT_ALLOWED',
  PAYLOAD_TOO_LARGE: 'TOO_LARGE',
  UNSUPPORTED_MEDIA_TYPE: 'UNSUPPORTED_MEDIA_TYPE',
};

export function trpcCodeOf(error: MendlogError): TrpcCode {
  return TRPC_CODE_OF_STATUS[error.httpStatus] ?? 'INTERNAL_SERVER_ERROR';
}

export function errorShapeOf(thrown: unknown): ErrorShape {
  if (thrown instanceof MendlogError) return thrown.toShape();
  if (thrown instanceof TRPCError) return shapeOfTrpcError(thrown);
  return { code: 'INTERNAL', message: 'internal error; see the node log' };
}

function shapeOfTrpcError(error: TRPCError): ErrorShape {
  if (error.cause instanceof MendlogError) return error.cause.toShape();
  const code = CODE_OF_TRPC_CODE[error.code];
  if (code === undefined) return { code: 'INTERNAL', message: 'internal error; see the node log' };
  // tRPC's own message is only the name of its code.
  if (code === 'TOO_LARGE')
    return {
      code,
      message: `the body exceeds the limit of ${LIMITS.jsonBodyBytesMax} bytes; send smaller batches`,
    };
  return { code, message: error.message };
}

/**
 * Converts a validation error to BAD_REQUEST. Reports only the first few issues, so that the message stays short for
 * any input.
 */
export function badInput(error: ZodError): MendlogError {
  const faults = error.issues
    .slice(0, ISSUES_NAMED_MAX)
    .map(({ path, message }) => (path.length === 0 ? message : `${path.join('.')}: ${message}`))
    .map((fault) => (fault.length > FAULT_CHARS_MAX ? `${fault.slice(0, FAULT_CHARS_MAX)}...` : fault));
  const more = error.issues.length - faults.length;
  return new MendlogError('BAD_REQUEST', faults.join('; ') + (more > 0 ? `; and ${more} more` : ''), {
    cause: more > 0 ? new ZodError(error.issues.slice(0, ISSUES_NAMED_MAX)) : error,
  });
}

/** Parses the input with the schema. Throws BAD_REQUEST. */
export function valid<Output>(schema: ZodType<Output>, input: unknown): Output {
  const result = schema.safeParse(input);
  if (result.success) return result.data;
  throw badInput(result.error);
}
