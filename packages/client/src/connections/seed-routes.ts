/** Finds out which node is behind a seed address. Tails need a certain node, whose own address may be unreachable. */
import type { NodeCalls } from '@mendlog/node';
import type { Connection } from '@mendlog/transport/connection';

type Seed = Connection<NodeCalls>;

export class SeedRoutes {
  /** The open seeds that were asked, and the node of each that has named exactly one. */
  readonly #nodeIds = new Map<Seed, string | undefined>();
  readonly #onFound: () => void;

  constructor(onFound: () => void) {
    this.#onFound = onFound;
  }

  to(nodeId: string): Seed | undefined {
    return [...this.#nodeIds].find(([, id]) => id === nodeId)?.[0];
  }

  /** Asks once for each time that the connection opens. Never rejects. */
  async identify(seed: Seed): Promise<void> {
    if (this.#nodeIds.has(seed)) return;
    this.#nodeIds.set(seed, undefined);
    const health = await seed.call.merkle.health.query(undefined).catch(() => undefined);
    if (health?.nodes.length !== 1 || health.unreachable?.length || !this.#nodeIds.has(seed)) return;
    this.#nodeIds.set(seed, health.nodes[0]?.node);
    this.#onFound();
  }

  /** A load balancer may lead the next connection to another node. */
  forget(seed: Seed): void {
    this.#nodeIds.delete(seed);
  }
}
