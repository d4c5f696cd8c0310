/**
 * The in-flight limits of one connection. The server sends them in a header of the handshake response, so
 * that the client can reject excess calls without sending them.
 */
import { LIMITS } from '@mendlog/core';

export interface Grant {
  /** The maximum number of calls in flight. Subscriptions have the limit on tails, so that they cannot shut out writes. */
  readonly calls: number;
  /** The maximum total size of the requests in flight. */
  readonly bytes: number;
}

/** The control lane may exceed a grant by this much, so that a backlog cannot shut out heartbeats. */
const CONTROL_RESERVE: Grant = { calls: 64, bytes: LIMITS.messageBytesMax };

/** Whether a connection may have this much in flight, including a new call. */
export function isWithin(grant: Grant, { calls, bytes }: Grant, isControl: boolean): boolean {
  if (!isControl) return calls <= grant.calls && bytes <= grant.bytes;
  return calls <= grant.calls + CONTROL_RESERVE.calls && bytes <= grant.bytes + CONTROL_RESERVE.bytes;
}

export const GRANT_HEADER = 'mendlog-grant';

export const GRANT_DEFAULT: Grant = {
  calls: LIMITS.connectionRequestsMax,
  bytes: LIMITS.connectionBytesMax,
};

export function formatGrant({ calls, bytes }: Grant): string {
  return `calls=${calls}, bytes=${bytes}`;
}

/** Caps the grant at the local limits. Returns undefined if the header is missing or malformed. */
export function parseGrant(header: string | readonly string[] | undefined): Grant | undefined {
  const found = typeof header === 'string' ? /^calls=([0-9]{1,15}), bytes=([0-9]{1,15})$/.exec(header) : null;
  if (found === null) return undefined;
  return {
    calls: Math.min(Number(found[1]), GRANT_DEFAULT.calls),
    bytes: Math.min(Number(found[2]), GRANT_DEFAULT.bytes),
  };
}
