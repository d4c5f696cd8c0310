/** The options of a mounted handler. They are checked strictly, because a misspelt one would leave it open. */
import type { IncomingMessage } from 'node:http';
import { MendlogError } from '@mendlog/core';
import type { GrantedAccess } from '../access/login.js';

/** Decides what the sender of a request may do, usually from a session cookie. It must not read the body. */
export type Authorize = (
  request: IncomingMessage,
) => GrantedAccess | false | null | undefined | Promise<GrantedAccess | false | null | undefined>;

/** The options of `node.handler()`. */
export interface HandlerOptions {
  /**
   * Grants permissions to each request and WebSocket, in place of a token. If it throws or grants nothing, the
   * request is refused with UNAUTHORIZED.
   */
  readonly authorize?: Authorize;
  /**
   * How often `authorize` is called again for an open WebSocket or response, which is closed unless the result
   * is the same. It is also the time limit of each call. From 100 to 3,600,000; defaults to 10,000.
   */
  readonly recheckMs?: number | undefined;
  /**
   * Refuses a caller for whom `authorize` returns no `prefix`, or an empty one. Without it, such a caller's
   * permissions apply to the partitions of all tenants.
   */
  readonly requirePrefix?: boolean | undefined;
  /** Confirms that the node is meant to be mounted without `authorize` or tokens, which otherwise warns. */
  readonly open?: boolean | undefined;
}

/** Throws BAD_CONFIG if an option of `node.handler()` is unknown, invalid or conflicts with another. */
export function checkHandlerOptions(options: HandlerOptions): void {
  const fault = faultOf(options);
  if (fault !== undefined) throw new MendlogError('BAD_CONFIG', `invalid handler options: ${fault}`);
}

function faultOf(options: HandlerOptions): string | undefined {
  if (typeof options !== 'object' || options === null) return 'expected an object such as { authorize }';
  const { authorize, recheckMs, requirePrefix, open, ...rest } = options;
  const [unknown] = Object.keys(rest);
  if (unknown !== undefined) return `${unknown} is not one of authorize, recheckMs, requirePrefix and open`;
  if ('authorize' in options && typeof authorize !== 'function') return 'authorize must be a function';
  if (open !== undefined && typeof open !== 'boolean') return 'open must be true or false';
  if (requirePrefix !== undefined && typeof requirePrefix !== 'boolean')
    return 'requirePrefix must be true or false';
  if (requirePrefix && !authorize) return 'requirePrefix needs authorize';
  if (open && authorize) return 'give either authorize or open';
  if (recheckMs !== undefined && !(recheckMs >= 100 && recheckMs <= 3_600_000))
    return `recheckMs is ${recheckMs}: expected a number from 100 to 3600000`;
  return undefined;
}
