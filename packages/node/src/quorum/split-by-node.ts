/** Splits a request's items by node, calls the nodes in parallel, and returns the results in order. */

export interface NodeRoutes<Item, Result> {
  /** Returns the node to send an item to. Throws if no node is available. */
  nodeOf(item: Item): string;
  /** Returns one result per item, in order. */
  send(nodeId: string, items: Item[]): Promise<Result[]>;
  /** The result for an item that could not be routed. */
  unrouted(thrown: unknown): Result;
  /** The result for the items of a node whose call failed. */
  failed(thrown: unknown): Result;
  /** The result for an item that is missing from a node's response. */
  readonly leftOut: Result;
}

export async function splitByNode<Item, Result>(
  items: readonly Item[],
  routes: NodeRoutes<Item, Result>,
): Promise<Result[]> {
  const results = new Array<Result>(items.length).fill(routes.leftOut);
  const byNode = new Map<string, { items: Item[]; indexes: number[] }>();
  for (let index = 0; index < items.length; index++) {
    const item = items[index] as Item;
    try {
      const node = routes.nodeOf(item);
      const part = byNode.get(node);
      if (part === undefined) byNode.set(node, { items: [item], indexes: [index] });
      else {
        part.items.push(item);
        part.indexes.push(index);
      }
    } catch (thrown) {
      results[index] = routes.unrouted(thrown);
    }
  }
  await Promise.all(
    [...byNode].map(async ([node, part]) => {
      const received = await routes.send(node, part.items).catch((thrown: unknown) => {
        const result = routes.failed(thrown);
        return part.items.map(() => result);
      });
      const { indexes } = part;
      for (let i = 0; i < indexes.length; i++) results[indexes[i] as number] = received[i] ?? routes.leftOut;
    }),
  );
  return results;
}
