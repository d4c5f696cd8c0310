/** Both ends of `join`: a new node announces itself to its seeds, which remember it for a few seconds. */

import { MendlogError, toMendlogError } from '@mendlog/core';
import { MEMBERS_MAX, type NodeFacts } from '@mendlog/core/cluster';
import { Connection, type ConnectionKey } from '@mendlog/transport/connection';
import type { Clock } from '@mendlog/transport/runtime';
import type { NetworkPorts } from '@mendlog/transport/socket';
import type { Log } from '../../common/log.ts';
import type { PeerCalls } from '../../peers/peer-heartbeats.ts';

const REMEMBERED_MS = 2000;
const CONNECT_MS = 1000;

export class WaitingNodes {
  readonly #clock: Clock;
  readonly #nodes = new Map<string, { readonly facts: NodeFacts; readonly atMs: number }>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get all(): NodeFacts[] {
    const sinceMs = this.#clock.now() - REMEMBERED_MS;
    for (const [id, { atMs }] of this.#nodes) if (atMs < sinceMs) this.#nodes.delete(id);
    return [...this.#nodes.values()].map(({ facts }) => facts);
  }

  /** Records that a node is waiting to be added. Throws OVERLOADED. */
  announced(facts: NodeFacts): void {
    if (!this.#nodes.has(facts.id) && this.all.length >= MEMBERS_MAX)
      throw new MendlogError('OVERLOADED', `${MEMBERS_MAX} nodes are waiting to be added already`);
    this.#nodes.set(facts.id, { facts, atMs: this.#clock.now() });
  }
}

interface AnnouncerOptions extends NetworkPorts {
  readonly seeds: readonly string[];
  readonly keys: readonly ConnectionKey[];
  readonly log: Log;
}

export class Announcer {
  readonly #log: Log;
  readonly #connections: readonly Connection<PeerCalls>[];
  #lastWarning = '';

  constructor({ seeds, keys: [key, ...otherKeys], log, runtime, dial }: AnnouncerOptions) {
    this.#log = log;
    this.#connections = seeds.map((url) => new Connection({ url, ...key, otherKeys }, { runtime, dial }));
  }

  /** Tells the seeds that this node is waiting to be added. Never rejects: logs a warning if no seed accepts. */
  async announce(facts: NodeFacts): Promise<void> {
    try {
      await Promise.any(
        this.#connections.map(async (connection) => {
          await connection.waitUntilOpen(CONNECT_MS);
          await connection.call.peer.announce.mutate(facts);
        }),
      );
      this.#lastWarning = '';
    } catch (thrown) {
      const { code, message } = toMendlogError(thrown instanceof AggregateError ? thrown.errors[0] : thrown);
      if (code === 'CLOSED' || message === this.#lastWarning) return;
      this.#lastWarning = message;
      const error = code === 'NOT_FOUND' ? 'the URL leads to a gateway' : message;
      this.#log.warn('this node cannot announce itself to the cluster', { error });
    }
  }

  close(): void {
    for (const connection of this.#connections) connection.close();
  }
}
