/** The one error class that Mendlog throws, and its wire form. */
import { ERROR_CODES, type ErrorCode } from './codes-statuses-and-retryability.ts';
import { causeOf, messageOf } from './thrown.ts';

/** JSON-safe context for an error, such as the missing replicas or the limit that was exceeded. */
export type ErrorDetails = Readonly<Record<string, string | number | boolean | readonly string[]>>;

/** The wire form of an error. */
export interface ErrorShape {
  readonly code: ErrorCode;
  readonly message: string;
  readonly details?: ErrorDetails | undefined;
}

/** The `Error` with which Mendlog's calls fail. */
export class MendlogError extends Error {
  override readonly name = 'MendlogError';
  /** Identifies the kind of failure. Codes are stable, so programs can branch on them. */
  readonly code: ErrorCode;
  /** Context, such as the missing replicas or the limit that was exceeded. */
  readonly details: ErrorDetails;

  constructor(code: ErrorCode, message: string, options: { details?: ErrorDetails; cause?: unknown } = {}) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause });
    this.code = code;
    this.details = options.details ?? {};
  }

  /** The status with which the REST API reports this code. */
  get httpStatus(): number {
    return ERROR_CODES[this.code].httpStatus;
  }

  /** Whether the same call may succeed later. */
  get retryable(): boolean {
    return ERROR_CODES[this.code].retryable;
  }

  /** Returns the code, message and details as a plain object. */
  toShape(): ErrorShape {
    return { code: this.code, message: this.message, details: this.details };
  }

  /** Returns the error for `JSON.stringify()`, including the message that a plain Error would omit. */
  toJSON(): ErrorShape & { readonly name: string } {
    return { name: this.name, ...this.toShape() };
  }

  static fromShape(shape: ErrorShape): MendlogError {
    return new MendlogError(shape.code, shape.message, { details: shape.details ?? {} });
  }
}

/**
 * Converts any thrown value to a MendlogError. One that a library wrapped is unwrapped; anything else becomes
 * INTERNAL, with the original as its cause.
 */
export function toMendlogError(thrown: unknown): MendlogError {
  if (thrown instanceof MendlogError) return thrown;
  const cause = causeOf(thrown);
  if (cause instanceof MendlogError) return cause;
  return new MendlogError('INTERNAL', messageOf(thrown), { cause: thrown });
}

/**
 * Returns a copy of a MendlogError that names a client's call and its partition, with the stack of the code that asks
 * for the copy. The original is not changed, because the calls of a batch share it. Returns anything else as it is.
 */
export function errorOfCall(thrown: unknown, call: string, partition: string): unknown {
  if (!(thrown instanceof MendlogError)) return thrown;
  const { code, message, details, cause } = thrown;
  const stackTraceLimit: unknown = Reflect.get(Error, 'stackTraceLimit');
  // An overloaded client rejects calls at a high rate, and capturing a stack costs more than the rest of a rejection.
  if (code === 'OVERLOADED') Reflect.set(Error, 'stackTraceLimit', 0);
  const named = new MendlogError(code, `${call} on partition ${partition}: ${message}`, {
    details: { call, partition, ...details },
    cause,
  });
  if (code === 'OVERLOADED') Reflect.set(Error, 'stackTraceLimit', stackTraceLimit);
  return named;
}

/**
 * The rejection of a call by a process that is shutting down. The call was not executed. Replicas and callers
 * read UNREACHABLE as "never received"; clients are sent UNAVAILABLE.
 */
export function drainingError(code: 'UNAVAILABLE' | 'UNREACHABLE' = 'UNAVAILABLE'): MendlogError {
  return new MendlogError(code, 'the server is shutting down: nothing was written; retry on another', {
    details: { isDraining: true },
  });
}

/**
 * Returns the message of a rejection, for quoting in an error whose outcome is unknown. It omits "nothing was written"
 * and any advice to retry, which hold only for the replica or attempt that was rejected.
 */
export function reasonOf({ message }: Pick<MendlogError, 'message'>): string {
  return message.replace(/[:;] nothing was (written|sent)(; [^)]*)?/g, '');
}

/** Whether a call was not executed because its server is shutting down, so that another can take it. */
export function isDraining(thrown: unknown): boolean {
  return thrown instanceof MendlogError && thrown.details.isDraining === true;
}

/** Catch handler that ignores UNREACHABLE and CONNECTION_LOST and rethrows every other error. */
export function unlessUnreachable(thrown: unknown): undefined {
  const error = toMendlogError(thrown);
  if (error.code !== 'UNREACHABLE' && error.code !== 'CONNECTION_LOST') throw error;
}
