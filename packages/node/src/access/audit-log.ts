/** Audit log: records the caller and outcome of each change to tokens, partitions or cluster state. */
import { toMendlogError } from '@mendlog/core';
import type { Log } from '../common/log.js';
import type { Identity } from '../replication/protocol/identity.js';

const AUDITED: ReadonlySet<string> = new Set([
  'partitions.create',
  'partitions.configure',
  'partitions.trim',
  'partitions.drop',
  'consumers.reset',
  'consumers.remove',
  'tokens.create',
  'tokens.revoke',
  'membership.change',
  'membership.abort',
  'hints.drop',
  'antiEntropy.trigger',
  'antiEntropy.cancel',
  'antiEntropy.pause',
  'antiEntropy.resume',
]);

interface AuditedCall {
  readonly path: string;
  readonly input: unknown;
  readonly identity: Identity;
  readonly address: string | undefined;
}

/** A forwarded call is audited only by the node or gateway that first received it. */
export function isAudited({ path, identity }: Pick<AuditedCall, 'path' | 'identity'>): boolean {
  return AUDITED.has(path) && !identity.isPeer;
}

/** Logging the input is safe: it holds names and settings, never secrets or record values. */
export function logAudit(log: Log, { path, input, identity, address }: AuditedCall, thrown?: unknown): void {
  const { name, token } = identity;
  log.info('audit', {
    call: path,
    ...(typeof input === 'object' ? input : {}),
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
