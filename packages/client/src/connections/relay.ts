/**
 * Uses an open connection to a node or gateway as a relay to other nodes. While in use, a relay periodically asks that
 * process which nodes it can reach.
 */
import { type MendlogError, toMendlogError } from '@mendlog/core';
import type { NodeCalls } from '@mendlog/node';
import { untilSilent } from '@mendlog/transport/abort-signals';
import type { Connection } from '@mendlog/transport/connection';
import type { Runtime } from '@mendlog/transport/runtime';
import type { TailCalls } from '@mendlog/transport/tail';

/** The calls whose response depends on the node that serves them. */
export interface AddressedCalls extends TailCalls {
  readonly partitions: NodeCalls['partitions']['list'];
  readonly heads: NodeCalls['relay']['heads'];
}

const REFRESH_MS = 500;
/** How long a relay's list of reachable nodes stays fresh enough for choosing that relay. */
const CURRENT_MS = 3000;

export function directCalls({ batches, partitions, relay }: NodeCalls): AddressedCalls {
  return { tail: batches.tail, tailEnd: batches.tailEnd, partitions: partitions.list, heads: relay.heads };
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
  #failure: MendlogError | undefined;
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

  /** The reason why this relay does not lead to a replica, for error messages. */
  get obstacle(): string {
    const { url, isResponsive } = this.connection;
    if (!isResponsive) return `${url} does not respond`;
    return this.#failure === undefined ? `${url} reaches none either` : `${url}: ${this.#failure.message}`;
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
      .then(() => undefined, toMendlogError)
      .then((failure) => {
        this.#failure = failure;
        this.#refreshing = undefined;
      });
    await this.#refreshing;
  }

  callsTo(node: string): AddressedCalls {
    const { call } = this.connection;
    return {
      tail: { subscribe: (query, how) => call.relay.tail.subscribe({ ...query, node }, how) },
      tailEnd: { query: (query, how) => call.relay.tailEnd.query({ ...query, node }, how) },
      heads: { query: (query, how) => call.relay.heads.query({ ...query, node }, how) },
      partitions: { query: (page, how) => call.relay.partitions.query({ ...page, node }, how) },
    };
  }

  async #ask(signal: AbortSignal): Promise<void> {
    const { self, nodes } = await this.connection.call.relay.nodes.query({}, { signal });
    [this.#self, this.#nodes, this.#answeredMs] = [self, nodes, this.#runtime.now()];
  }
}
