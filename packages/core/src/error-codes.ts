/**
 * The error codes of MendlogError, the one error class that Mendlog throws.
 *
 * Codes are stable: programs branch on them, and docs/errors.md lists them all. The table gives each code's
 * HTTP status and whether a retry may succeed.
 */
import { causeOf, messageOf } from './thrown.js';

export const ERROR_CODES = {
  /** Input does not have the documented shape. */
  BAD_REQUEST: { httpStatus: 400, retryable: false },
  /** The token is missing, unknown, expired or revoked, or the proof of the cluster secret is invalid. */
  UNAUTHORIZED: { httpStatus: 401, retryable: false },
  /** The token lacks permission, the request is cross-origin, or its host name is not allowed. */
  FORBIDDEN: { httpStatus: 403, retryable: false },
  /** No such record, partition, node, job or path. */
  NOT_FOUND: { httpStatus: 404, retryable: false },
  /** The path exists but does not support this method. */
  METHOD_NOT_ALLOWED: { httpStatus: 405, retryable: false },
  /** Several records share this counter; use the full version. */
  AMBIGUOUS_ID: { httpStatus: 409, retryable: false },
  /** The partition already exists; reconfigure it or drop it first. */
  PARTITION_EXISTS: { httpStatus: 409, retryable: false },
  /** The consistency level or replication factor needs more replicas than are configured. */
  TOO_FEW_NODES: { httpStatus: 409, retryable: false },
  /** The job has already started or finished; only a waiting job can be cancelled. */
  JOB_NOT_WAITING: { httpStatus: 409, retryable: false },
  /** A value, message or body is over its limit. */
  TOO_LARGE: { httpStatus: 413, retryable: false },
  /** The route does not take the body's media type, character set or compression. */
  UNSUPPORTED_MEDIA_TYPE: { httpStatus: 415, retryable: false },
  /** The request arrived too slowly, or its caller gave up while it was queued. It had no effect. */
  REQUEST_TIMEOUT: { httpStatus: 408, retryable: true },
  /** The token or IP address exceeded its rate limit. The request had no effect. */
  RATE_LIMITED: { httpStatus: 429, retryable: true },
  /** A queue is full. Nothing was written; retry later. */
  OVERLOADED: { httpStatus: 503, retryable: true },
  /** Stored or received bytes are not in the documented format. */
  MALFORMED: { httpStatus: 400, retryable: false },
  /** A counter is further ahead than the allowed maximum. */
  CLOCK_JUMP: { httpStatus: 409, retryable: false },
  /** The partition was trimmed past the write's counter. Nothing was written; a retry gets a higher one. */
  TRIMMED: { httpStatus: 409, retryable: true },
  /**
   * The write's counter is at or below the fence, up to which the replicas have agreed on their contents.
   * Nothing was written; a retry gets a higher counter.
   */
  FENCED: { httpStatus: 409, retryable: true },
  /** Too few replicas are up for the consistency level. Nothing was written. */
  UNAVAILABLE: { httpStatus: 503, retryable: true },
  /** The replica is recovering and does not count toward quorums until it has caught up. */
  NO_VOTE: { httpStatus: 503, retryable: true },
  /** Too few replicas acknowledged in time. The outcome is unknown. */
  WRITE_TIMEOUT: { httpStatus: 504, retryable: false },
  /** Too few replicas responded in time. */
  READ_TIMEOUT: { httpStatus: 504, retryable: true },
  /** The connection closed before the response arrived. The outcome of a write is unknown. */
  CONNECTION_LOST: { httpStatus: 504, retryable: false },
  /** The node is not a replica of the partition; use one of the replicas named in the error. */
  NOT_REPLICA: { httpStatus: 421, retryable: false },
  /** No node that could serve the request is reachable. */
  UNREACHABLE: { httpStatus: 503, retryable: true },
  /** The disk is full or over quota. Nothing was written. */
  DISK_FULL: { httpStatus: 507, retryable: true },
  /** The disk returns I/O errors on writes. Nothing was written. */
  DISK_FAILED: { httpStatus: 503, retryable: true },
  /** Another process has this data directory open. */
  DATA_DIR_LOCKED: { httpStatus: 500, retryable: false },
  /** The data directory is in a format that this version does not support. */
  FORMAT_UNKNOWN: { httpStatus: 500, retryable: false },
  /** The log in the data directory is corrupt, so the set of acknowledged writes is unknown. */
  LOG_DAMAGED: { httpStatus: 500, retryable: false },
  /** The backup is incomplete or corrupt. */
  BACKUP_INVALID: { httpStatus: 500, retryable: false },
  /** The configuration is invalid. */
  BAD_CONFIG: { httpStatus: 500, retryable: false },
  /** The requested digest kernel is not built for this platform. */
  KERNEL_UNAVAILABLE: { httpStatus: 500, retryable: false },
  /** The node, client or session was closed. */
  CLOSED: { httpStatus: 503, retryable: true },
  /** A bug in Mendlog. */
  INTERNAL: { httpStatus: 500, retryable: false },
} as const satisfies Record<string, { httpStatus: number; retryable: boolean }>;

/** The stable code of a `MendlogError`. */
export type ErrorCode = keyof typeof ERROR_CODES;

/** JSON-safe context for an error, such as the missing replicas or the limit that was exceeded. */
export type ErrorDetails = Readonly<Record<string, string | number | boolean | readonly string[]>>;

/** The wire form of an error. */
export interface ErrorShape {
  readonly code: ErrorCode;
  readonly message: string;
  readonly details?: ErrorDetails;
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

export function isErrorCode(code: unknown): code is ErrorCode {
  return typeof code === 'string' && Object.hasOwn(ERROR_CODES, code);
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
 * The rejection of a call by a process that is shutting down. The call was not executed. Replicas and callers
 * of every release read UNREACHABLE as "never received"; clients are sent UNAVAILABLE.
 */
export function drainingError(code: 'UNAVAILABLE' | 'UNREACHABLE' = 'UNAVAILABLE'): MendlogError {
  return new MendlogError(code, 'the server is shutting down: nothing was written; retry on another', {
    details: { isDraining: true },
  });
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
