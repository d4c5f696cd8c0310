/** How clients and gateways send a search: any node can coordinate it, and it has no effects. */
import { type ErrorCode, toMendlogError } from '@mendlog/core';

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

/**
 * Sends a request to one node after another, each at most once, as long as the failure may be specific to the node.
 * `hasOther` tells whether a node is left to try.
 */
export async function onAnyNode<Node, Result>(
  first: Node,
  pickOther: (tried: readonly Node[]) => Node | undefined,
  send: (node: Node, hasOther: () => boolean) => Promise<Result>,
): Promise<Result> {
  const tried: Node[] = [];
  const untried = (): Node | undefined => {
    const other = pickOther(tried);
    return other === undefined || tried.includes(other) ? undefined : other;
  };
  for (let node = first; ;) {
    tried.push(node);
    try {
      return await send(node, () => untried() !== undefined);
    } catch (thrown) {
      const other = ELSEWHERE.has(toMendlogError(thrown).code) ? untried() : undefined;
      if (other === undefined) throw thrown;
      node = other;
    }
  }
}
