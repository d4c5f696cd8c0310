/** Decides who may run a consumer. Running it moves its position, so anyone else who does makes it miss records. */
import { MendlogError } from '@mendlog/core';
import type { OriginalCaller } from '../../protocol/identity.ts';

interface Guarded {
  readonly name: string;
  /** Who first ran the consumer. */
  readonly principal: string | undefined;
  /** The IDs of the tokens to which an administrator has restricted it. */
  readonly tokens: readonly string[] | undefined;
}

/** Throws FORBIDDEN unless the caller may run the consumer. */
export function expectMayRun(
  { callerToken, callerPrincipal, callerAdministers }: OriginalCaller,
  { name, principal, tokens }: Guarded,
): void {
  if (callerToken === null) return;
  if (tokens !== undefined) {
    if (tokens.some((id) => id === callerToken)) return;
    throw new MendlogError(
      'FORBIDDEN',
      `the consumer ${name} is restricted to certain tokens, and ${callerToken} is not one of them`,
    );
  }
  if (principal === undefined || callerAdministers || callerPrincipal === principal) return;
  throw new MendlogError(
    'FORBIDDEN',
    `the consumer ${name} belongs to whoever first ran it, with a token of another name or with the secret: choose another consumer name, or hand it over with mendlog consumers restrict`,
  );
}
