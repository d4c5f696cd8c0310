/** Sends a per-node request, such as for hint counts, to all nodes: through a gateway, or to each directly. */

import { MendlogError, unlessUnreachable } from '@mendlog/core';
import type { RunningCluster } from '../connection/connect-cluster.ts';
import { type RestCall, restCall } from '../connection/rest-call.ts';
import { shownUrl } from '../terminal/format-numbers.ts';
import { say } from '../terminal/standard-error.ts';

interface Gathered {
  readonly unreachable?: readonly string[];
}

/**
 * Returns the responses of all nodes, and the IDs of the nodes that none of them covers. Rejects with UNREACHABLE if no
 * node responds, or with the error that a node returns.
 */
export async function onEveryNode<Body extends object>(
  { url, health }: RunningCluster,
  path: string,
  call: RestCall,
): Promise<{ responses: Body[]; unreachable: readonly string[] }> {
  const alive = health.nodes.filter(({ status }) => status !== 'DOWN');
  const down = health.nodes.flatMap(({ id, status }) => (status === 'DOWN' ? id : []));
  // The cheapest request that shows whether the URL responds for all nodes, or only for itself.
  const covered = await restCall<Gathered & { nodes: unknown[] }>(`${url}/api/merkle/health`, {
    signal: call.signal,
  });
  if (covered.nodes.length + (covered.unreachable?.length ?? 0) >= health.nodes.length) {
    const response = await restCall<Body & Gathered>(`${url}${path}`, call);
    return { responses: [response], unreachable: response.unreachable ?? down };
  }
  // Nodes are listed with http:// even if they serve HTTPS. Assume that they do only if the user's HTTPS URL has a
  // node's port: on another port, a proxy provides the HTTPS.
  const { protocol, port } = new URL(url);
  const isSecured =
    protocol === 'https:' && alive.some((node) => new URL(shownUrl(node.url, true)).port === port);
  const urls = alive.map((node) => shownUrl(node.url, isSecured));
  const results = await Promise.all(
    urls.map((one) => restCall<Body>(`${one}${path}`, call).catch(unlessUnreachable)),
  );
  const responses = results.filter((result) => result !== undefined);
  if (responses.length === 0)
    throw new MendlogError('UNREACHABLE', `no response from any of ${urls.join(', ')}`);
  return { responses, unreachable: [...down, ...alive.flatMap(({ id }, i) => (results[i] ? [] : id))] };
}

/** Warns on stderr that the results are incomplete. */
export function warnUnreachable(what: string, nodes: readonly string[] = []): void {
  if (nodes.length > 0)
    say(`${nodes.toSorted().join(', ')} cannot be reached: ${what} stored there are not included`);
}
