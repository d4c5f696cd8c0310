/** REST requests to a node or gateway, for operations that the client library does not cover. */
import { causeOf, codeOf, isErrorCode, jsonIn, MendlogError, messageOf } from '@mendlog/core';
import { authorizationFor, type Credentials } from './credentials.ts';
import { requestText } from './http-text.ts';

export interface RestCall {
  readonly method?: string;
  readonly body?: unknown;
  readonly signal: AbortSignal;
  readonly timeoutMs?: number;
}

const TIMEOUT_MS = 10_000;
/** OpenSSL's error codes for a certificate with an unknown issuer. */
const UNTRUSTED = /SELF_SIGNED_CERT|UNABLE_TO_(VERIFY|GET_ISSUER)/;
let currentCredentials: Credentials = {};

/** Sets the credentials for all later requests of this process. */
export function useCredentials(credentials: Credentials): void {
  currentCredentials = credentials;
}

/**
 * Sends a request and returns its JSON response. Rejects with the error that the server returns, with UNREACHABLE, or
 * with BAD_CONFIG if the server's certificate is not trusted.
 */
export async function restCall<Body extends object>(
  url: string,
  { method = 'GET', body, signal, timeoutMs = TIMEOUT_MS }: RestCall,
): Promise<Body> {
  const authorization = authorizationFor(url, currentCredentials);
  const timeout = AbortSignal.timeout(timeoutMs);
  let text: string;
  try {
    text = await requestText(url, {
      method,
      headers: authorization === undefined ? {} : { authorization },
      signal: AbortSignal.any([signal, timeout]),
      ...(body === undefined ? {} : { body: JSON.stringify(body) }),
    });
  } catch (cause) {
    signal.throwIfAborted();
    const { origin } = new URL(url);
    // After a redirect, the error is that of fetch(), whose own message is only "fetch failed".
    const failure = causeOf(cause) ?? cause;
    const code = String(codeOf(failure));
    if (UNTRUSTED.test(code))
      throw new MendlogError(
        'BAD_CONFIG',
        `this machine does not trust the certificate of ${origin}: set NODE_EXTRA_CA_CERTS to the file of its issuer`,
        { cause },
      );
    const why = code === 'ECONNREFUSED' ? 'connection refused' : messageOf(failure) || code;
    const reason = timeout.aborted ? `no response within ${timeoutMs / 1000} s` : why;
    throw new MendlogError('UNREACHABLE', `cannot reach ${origin}: ${reason}`, {
      cause,
      details: { timedOut: timeout.aborted },
    });
  }
  const result = jsonIn(text);
  if (typeof result !== 'object' || result === null) throw notMendlog(url);
  // Ignore the HTTP status: a cluster that is DOWN returns a valid health report with 503.
  if (!('code' in result)) return result as Body;
  const { code, detail } = result as { code: unknown; detail?: unknown };
  throw new MendlogError(isErrorCode(code) ? code : 'INTERNAL', String(detail));
}

export function notMendlog(url: string): MendlogError {
  return new MendlogError(
    'UNREACHABLE',
    `${new URL(url).origin} responded, but is not a Mendlog node or gateway`,
  );
}
