/**
 * Uses an open connection to a node or gateway as a relay to other nodes. While in use, a relay periodically asks that
 * process which nodes it can reach.
 */
import type { NodeCalls } from '@mendlog/node';
import { untilSilent } from '@mendlog/transport/abort-signals';
import type { Connection } from '@mendlog/transport/connection';
import type { Runtime } from '@mendlog/transport/runtime';

/** The calls whose response depends on the node that serves them. */
export interface AddressedCalls {
  readonly partitions: NodeCalls['partitions']['list'];
}

const REFRESH_MS = 500;
/** How long a relay's list of reachable nodes stays fresh enough for choosing that relay. */
const CURRENT_MS = 3000;

export function directCalls({ partitions }: NodeCalls): AddressedCalls {
  return { partitions: partitions.list };
}

/**
 * The relay through one socket. Each socket gets a new Relay, because a load balancer may connect it to another
 * process.
 */
export class Relay {
  readonly connection: Connection<NodeCalls>;
  readonly #runtime: Runtime;
  #self: string | undefined;
  #nodes: readonly string[] = [];
  #refreshing: Promise<void> | undefined;
  #askedMs = Number.NEGATIVE_INFINITY;
  #answeredMs = Number.NEGATIVE_INFINITY;

  constructor(runtime: Runtime, connection: Connection<NodeCalls>) {
    this.#runtime = runtime;
    this.connection = connection;
  }

  /** The ID of the node at the other end, if known. */
  get self(): string | undefined {
    return this.#self;
  }

  get isCurrent(): boolean {
    return this.#runtime.now() - this.#answeredMs < CURRENT_MS;
  }

  /** Whether the relay can reach a node, according to its last response. Also starts a refresh if one is due. */
  reaches(node: string): boolean {
    if (this.#runtime.now() - this.#askedMs >= REFRESH_MS) void this.refresh();
    return this.connection.isResponsive && this.#nodes.includes(node);
  }

  /** Asks the relaying process which nodes it can reach. Never rejects. */
  async refresh(): Promise<void> {
    const { connection } = this;
    if (!connection.isResponsive) return;
    this.#askedMs = this.#runtime.now();
    this.#refreshing ??= untilSilent(
      this.#runtime,
      () => connection.isResponsive,
      (signal) => this.#ask(signal),
    )
      .catch(() => {})
      .then(() => {
        this.#refreshing = undefined;
      });
    await this.#refreshing;
  }

  callsTo(node: string): AddressedCalls {
    const { call } = this.connection;
    return {
      partitions: { query: (page, how) => call.relay.partitions.query({ ...page, node }, how) },
    };
  }

  async #ask(signal: AbortSignal): Promise<void> {
    const { self, nodes } = await this.connection.call.relay.nodes.query({}, { signal });
    [this.#self, this.#nodes, this.#answeredMs] = [self, nodes, this.#runtime.now()];
  }
}
