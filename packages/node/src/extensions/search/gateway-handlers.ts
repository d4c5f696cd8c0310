/** Handlers for search calls on a gateway, which forwards each to a node. */

import { onAnyNode, SEARCH_TIMEOUT_MS } from '@mendlog/query';
import type { CallOptions } from '@mendlog/transport/calls';
import type { Nodes } from '../../api/calls/cluster-nodes.ts';
import type { CallsOf, LocalHandlers } from '../../protocol/handler-types.ts';
import { forwardedFor, type RequestCaller } from '../../protocol/request-caller.ts';
import { patternsIn, type search } from './procedures.ts';

type SearchCalls = CallsOf<{ search: typeof search }>;

export function searchOnGateway(nodes: Nodes<SearchCalls>): LocalHandlers<typeof search> {
  const { peers } = nodes;
  const forward = <Result>(
    { partition }: { readonly partition: string | readonly string[] },
    caller: RequestCaller,
    send: (calls: SearchCalls['search'], options: CallOptions) => Promise<Result>,
  ): Promise<Result> => {
    // Prefer the same node for every page, because it caches which data the search can skip.
    const first = nodes.coordinatorOf(patternsIn(partition)[0]?.replace('*', '') ?? '');
    return onAnyNode(
      first,
      (tried) => peers.firstAlive(peers.nearestFirst(peers.nodeIds).filter((node) => !tried.includes(node))),
      (node) => send(nodes.callTo(node).search, { timeoutMs: SEARCH_TIMEOUT_MS, ...forwardedFor(caller) }),
    );
  };
  return {
    rows: (input, caller) => forward(input, caller, (calls, options) => calls.rows.query(input, options)),
    records: (input, caller) =>
      forward(input, caller, (calls, options) => calls.records.query(input, options)),
  };
}
