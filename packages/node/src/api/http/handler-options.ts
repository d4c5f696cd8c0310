/** The options of a mounted handler. They are checked strictly, because a misspelt one would leave it open. */
import type { IncomingMessage } from 'node:http';
import { MendlogError } from '@mendlog/core';
import type { GrantedAccess } from '../access/login.ts';
import type { AccessMode } from '../access/open-or-token-access.ts';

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
  /** Confirms that every visitor has full access if the node requires no token. It does not open a node that does. */
  readonly open?: boolean | undefined;
}

/** Throws BAD_CONFIG if an option of `node.handler()` is unknown or invalid, or does not fit the node's `access`. */
export function checkHandlerOptions(options: HandlerOptions, access: AccessMode): void {
  const fault = faultOf(options, access);
  if (fault !== undefined) throw new MendlogError('BAD_CONFIG', `invalid handler options: ${fault}`);
}

function faultOf(options: HandlerOptions, access: AccessMode): string | undefined {
  if (typeof options !== 'object' || options === null) return 'expected an object such as { authorize }';
  const { authorize, recheckMs, open, ...rest } = options;
  const [unknown] = Object.keys(rest);
  if (unknown !== undefined) return `${unknown} is not one of authorize, recheckMs and open`;
  if ('authorize' in options && typeof authorize !== 'function') return 'authorize must be a function';
  if (open !== undefined && typeof open !== 'boolean') return 'open must be true or false';
  if (open && authorize) return 'give either authorize or open';
  if (recheckMs !== undefined && !(recheckMs >= 100 && recheckMs <= 3_600_000))
    return `recheckMs is ${recheckMs}: expected a number from 100 to 3600000`;
  if (!open && !authorize && access === 'open')
    return "every visitor could read and delete all data: pass { authorize }, create the node with a secret and without access: 'open' to require tokens, or pass { open: true }";
  return undefined;
}
