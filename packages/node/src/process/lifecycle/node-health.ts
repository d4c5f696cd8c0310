/** `node.health()` and `node.ready()`: the node's own readiness, and that of the cluster as the node sees it. */
import { MendlogError, toMendlogError } from '@mendlog/core';
import { describeMissingQuorum } from '@mendlog/core/cluster';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { type ReadyOptions, untilServed } from '@mendlog/transport/waiting';
import type { HealthCheck } from '../../api/calls/cluster/procedures.ts';
import { passesProbe } from '../../api/http/livez-readyz.ts';
import type { HostedNode, ReadinessOptions } from './mendlog-node.ts';

export async function nodeHealth(node: HostedNode, options?: ReadinessOptions): Promise<HealthCheck> {
  try {
    return await checkHealth(node, options);
  } catch (thrown) {
    return { isReady: false, reason: toMendlogError(thrown).message, status: 'DOWN', nodes: [] };
  }
}

export function nodeReady(node: HostedNode, options?: ReadyOptions & ReadinessOptions): Promise<void> {
  const expectReady = async (): Promise<void> => {
    const { reason } = await checkHealth(node, options);
    if (reason !== undefined) throw new MendlogError('UNAVAILABLE', reason);
  };
  return untilServed(systemRuntime, expectReady, { ...options, what: `the node ${node.id}` });
}

/** Combines the node's readiness with the cluster's health. Rejects with CLOSED if the node is shutting down. */
async function checkHealth(
  { id, service, readiness }: HostedNode,
  options?: ReadinessOptions,
): Promise<HealthCheck> {
  const state = await readiness();
  if (state === 'shutting down') throw new MendlogError('CLOSED', `the node ${id} is closed`);
  const report = await service.health();
  const own = passesProbe(state, Boolean(options?.synced)) ? [] : [state];
  const reasons = report.status === 'DOWN' ? [...own, describeMissingQuorum(report.nodes)] : own;
  return reasons.length === 0
    ? { isReady: true, ...report }
    : { isReady: false, reason: reasons.join('; '), ...report };
}
