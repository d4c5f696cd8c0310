/** Audit log: records the caller and outcome of each change to tokens, partitions or cluster state. */

import { toMendlogError } from '@mendlog/core';
import { AUDIT_MESSAGE, type Log } from '../../common/log.ts';
import type { Audit } from '../../protocol/call-policy.ts';
import type { Identity } from '../../protocol/identity.ts';

interface AuditedCall {
  readonly path: string;
  readonly fields: object;
  readonly identity: Identity;
  readonly address: string | undefined;
}

/**
 * Returns the fields of a call's validated input to write to the audit log, or undefined if the call is not audited.
 */
export function auditFields(audit: Audit<never>, input: unknown): object | undefined {
  if (typeof audit === 'function') return Reflect.apply(audit, undefined, [input]);
  return audit ? Object(input) : undefined;
}

export function logAudit(log: Log, { path, fields, identity, address }: AuditedCall, thrown?: unknown): void {
  const { name, token } = identity;
  log.info(AUDIT_MESSAGE, {
    call: path,
    ...fields,
    by: name,
    ...(token === undefined ? {} : { token: token.id }),
    address,
    outcome: thrown === undefined ? 'OK' : toMendlogError(thrown).code,
  });
}

/** Runs the handler and logs its outcome. */
export async function audited(log: Log, call: AuditedCall, handle: () => unknown): Promise<unknown> {
  try {
    const result = await handle();
    logAudit(log, call);
    return result;
  } catch (thrown) {
    logAudit(log, call, thrown);
    throw thrown;
  }
}
