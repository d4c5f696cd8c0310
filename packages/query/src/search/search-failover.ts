/** How clients and gateways send a search: any node can coordinate it, and it has no effects. */
import { type ErrorCode, MendlogError, toMendlogError } from '@mendlog/core';

/**
 * The timeout of a search call, in effect unlimited. A search may take as long as its data needs, but every call must
 * state a timeout.
 */
export const SEARCH_TIMEOUT_MS = 7 * 24 * 3600 * 1000;

const ELSEWHERE: ReadonlySet<ErrorCode> = new Set([
  'UNREACHABLE',
  'UNAVAILABLE',
  'CONNECTION_LOST',
  'CLOSED',
]);

/** Sends a request to one node after another, each at most once, as long as the failure may be specific to the node. */
export async function onAnyNode<Node, Result>(
  first: Node,
  pickOther: (tried: readonly Node[]) => Node | undefined,
  send: (node: Node) => Promise<Result>,
): Promise<Result> {
  const tried: Node[] = [];
  let failure: unknown;
  for (
    let node: Node | undefined = first;
    node !== undefined && !tried.includes(node);
    node = pickOther(tried)
  ) {
    tried.push(node);
    try {
      return await send(node);
    } catch (thrown) {
      const { code, message } = toMendlogError(thrown);
      // Only a node that does not know the call responds with NOT_FOUND.
      if (code === 'NOT_FOUND') continue;
      // The node runs a release that lacks this query's syntax; see syntax-version.ts.
      if (code === 'BAD_REQUEST' && message.includes('Unrecognized key: "syntaxVersion"')) continue;
      if (!ELSEWHERE.has(code)) throw thrown;
      failure = thrown;
    }
  }
  throw (
    failure ??
    new MendlogError('UNAVAILABLE', 'no reachable node supports this search or query; upgrade the nodes')
  );
}
