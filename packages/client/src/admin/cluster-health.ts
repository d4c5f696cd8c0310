/** `client.health()` and `client.ready()`. */
import { checkNames, MendlogError, namesOf, toMendlogError } from '@mendlog/core';
import { describeMissingQuorum } from '@mendlog/core/cluster';
import type { HealthCheck } from '@mendlog/node';
import { untilAborted } from '@mendlog/transport/abort-signals';
import { isTemporary, type ReadyOptions, untilServed } from '@mendlog/transport/waiting';
import type { NodeConnection, NodePool } from '../connections/pick-and-pool-nodes.ts';
import { CHANGE_OPTION_NAMES, type ChangeOptions } from './partition-options.ts';

const READY_OPTION_NAMES = namesOf<ReadyOptions>({ timeoutMs: true, signal: true });

export async function clusterHealth(pool: NodePool, options: ChangeOptions = {}): Promise<HealthCheck> {
  checkNames('health', options, CHANGE_OPTION_NAMES.change);
  return await untilAborted(options.signal, () => checkHealth(pool).catch(failedCheck));
}

export async function clusterReady(pool: NodePool, options: ReadyOptions = {}): Promise<void> {
  checkNames('ready', options, READY_OPTION_NAMES);
  const expectReady = async (): Promise<void> => {
    const { reason } = await checkHealth(pool);
    if (reason !== undefined) throw new MendlogError('UNAVAILABLE', reason);
  };
  await untilServed(pool.runtime, expectReady, { ...options, what: 'the cluster' });
}

/**
 * Queries one node after another until one reports the cluster as ready. A single report is not enough, because an
 * isolated node reports the cluster as down.
 */
async function checkHealth(pool: NodePool): Promise<HealthCheck> {
  await pool.ready();
  const first = pool.peek('');
  const tried = [first];
  let check = await ask(first);
  while (!check.isReady) {
    const next = pool.pickOther('', tried);
    if (next === undefined || tried.includes(next)) break;
    tried.push(next);
    check = await ask(next);
  }
  return check;
}

async function ask({ call }: NodeConnection): Promise<HealthCheck> {
  try {
    const report = await call.cluster.health.query(undefined);
    if (report.status !== 'DOWN') return { isReady: true, ...report };
    return { isReady: false, reason: describeMissingQuorum(report.nodes), ...report };
  } catch (thrown) {
    if (isTemporary(toMendlogError(thrown))) return failedCheck(thrown);
    throw thrown;
  }
}

function failedCheck(thrown: unknown): HealthCheck {
  return { isReady: false, reason: toMendlogError(thrown).message, status: 'DOWN', nodes: [] };
}
