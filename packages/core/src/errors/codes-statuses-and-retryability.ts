/**
 * The error codes of MendlogError, the one error class that Mendlog throws.
 *
 * Codes are stable: programs branch on them, and docs/errors.md lists them all. The table gives each code's
 * HTTP status and whether a retry may succeed.
 */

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
  /** The idempotency key was used with a different value. */
  IDEMPOTENCY_CONFLICT: { httpStatus: 409, retryable: false },
  /** Records were removed or lost before a tail or consumer had read them. */
  RECORDS_MISSED: { httpStatus: 410, retryable: false },
  /** A condition of the write is false. Nothing was written. */
  CONFLICT: { httpStatus: 412, retryable: false },
  /** A value, message or body is over its limit. */
  TOO_LARGE: { httpStatus: 413, retryable: false },
  /** The route does not take the body's media type, character set or compression. */
  UNSUPPORTED_MEDIA_TYPE: { httpStatus: 415, retryable: false },
  /** The request arrived too slowly, or its caller gave up while it was queued. It had no effect. */
  REQUEST_TIMEOUT: { httpStatus: 408, retryable: true },
  /** The token or IP address exceeded its rate limit. The request had no effect. */
  RATE_LIMITED: { httpStatus: 429, retryable: true },
  /** A queue is full, or the partition is being restored. Nothing was written; retry later. */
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

export function isErrorCode(code: unknown): code is ErrorCode {
  return typeof code === 'string' && Object.hasOwn(ERROR_CODES, code);
}
