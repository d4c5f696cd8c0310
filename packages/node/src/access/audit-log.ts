/** A line of the log for each change of tokens, partitions and the cluster's state: who asked for it, and what came of it. */
import { toMendlogError } from '@mendlog/core';
import type { Log } from '../common/log.js';
import type { Identity } from '../replication/protocol/identity.js';

const AUDITED: ReadonlySet<string> = new Set([
  'partitions.create',
  'partitions.configure',
  'partitions.trim',
  'partitions.drop',
  'tokens.create',
  'tokens.revoke',
  'hints.drop',
  'antiEntropy.trigger',
  'antiEntropy.cancel',
  'antiEntropy.pause',
  'antiEntropy.resume',
]);

interface Asked {
  readonly path: string;
  readonly input: unknown;
  readonly identity: Identity;
  readonly address: string | undefined;
}

/** What a node does for another one, or for a gateway, is told by whoever was asked first. */
export function isAudited({ path, identity }: Pick<Asked, 'path' | 'identity'>): boolean {
  return AUDITED.has(path) && !identity.isPeer;
}

/** Inputs of these calls hold names and settings, no secret and no value. */
export function logAudit(log: Log, { path, input, identity, address }: Asked, thrown?: unknown): void {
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

/** Resolves to the answer, and tells what came of it. */
export async function audited(log: Log, asked: Asked, answer: () => unknown): Promise<unknown> {
  try {
    const answered = await answer();
    logAudit(log, asked);
    return answered;
  } catch (thrown) {
    logAudit(log, asked, thrown);
    throw thrown;
  }
}
