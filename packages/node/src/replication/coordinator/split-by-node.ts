/** Splits a request's items by node, calls the nodes in parallel, and returns the results in order. */

export interface NodeRoutes<Item, Answer> {
  /** Throws if no node is available. */
  nodeOf(item: Item): string;
  /** Returns one result per item, in order. */
  ask(nodeId: string, items: Item[]): Promise<Answer[]>;
  /** The result for an item that could not be routed. */
  notAsked(thrown: unknown): Answer;
  /** The result for the items of a node whose call failed. */
  unanswered(thrown: unknown): Answer;
  /** The result for an item that is missing from a node's response. */
  readonly leftOut: Answer;
}

export async function splitByNode<Item, Answer>(
  items: readonly Item[],
  routes: NodeRoutes<Item, Answer>,
): Promise<Answer[]> {
  const answers = new Array<Answer>(items.length).fill(routes.leftOut);
  const byNode = new Map<string, { items: Item[]; places: number[] }>();
  for (let place = 0; place < items.length; place++) {
    const item = items[place] as Item;
    try {
      const node = routes.nodeOf(item);
      const part = byNode.get(node);
      if (part === undefined) byNode.set(node, { items: [item], places: [place] });
      else {
        part.items.push(item);
        part.places.push(place);
      }
    } catch (thrown) {
      answers[place] = routes.notAsked(thrown);
    }
  }
  await Promise.all(
    [...byNode].map(async ([node, part]) => {
      const given = await routes.ask(node, part.items).catch((thrown: unknown) => {
        const answer = routes.unanswered(thrown);
        return part.items.map(() => answer);
      });
      const { places } = part;
      for (let i = 0; i < places.length; i++) answers[places[i] as number] = given[i] ?? routes.leftOut;
    }),
  );
  return answers;
}
