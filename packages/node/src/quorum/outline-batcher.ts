/**
 * Combines the outline requests of one event-loop iteration into a few calls per peer. An outline is a replica's
 * digests for part of a partition, which a search compares across a quorum.
 */

import { LIMITS, MendlogError } from '@mendlog/core';
import type { Outline, OutlineRequest } from '@mendlog/query';
import type { Runtime } from '@mendlog/transport/runtime';
import type { PeerConnection, Peers } from '../peers/peers.js';

interface OutlineBatcherOptions {
  readonly runtime: Runtime;
  readonly peers: Pick<Peers, 'connectionTo' | 'features'>;
  readonly readTimeoutMs: number;
}

interface Pending {
  readonly request: OutlineRequest & { readonly replicas: number };
  readonly resolve: (outline: Outline) => void;
  readonly reject: (error: unknown) => void;
}

/**
 * The maximum number of concurrent calls per batch to a peer whose release accepts only one outline request per call.
 */
const SINGLE_CALLS_MAX = 16;

export class OutlineBatcher {
  readonly #options: OutlineBatcherOptions;
  /**
   * The queued requests of each connection. A connection is bound to a membership epoch, so a batch never mixes epochs.
   */
  readonly #waiting = new Map<PeerConnection, Pending[]>();

  constructor(options: OutlineBatcherOptions) {
    this.#options = options;
  }

  /** Requests an outline from a peer as part of the next batch. Rejects with the errors of the `outline` RPC. */
  request(node: string, request: Pending['request']): Promise<Outline> {
    return new Promise((resolve, reject) => this.#queueOf(node).push({ request, resolve, reject }));
  }

  #queueOf(node: string): Pending[] {
    const { runtime, peers } = this.#options;
    const connection = peers.connectionTo(node);
    const known = this.#waiting.get(connection);
    if (known !== undefined) return known;
    const queue: Pending[] = [];
    this.#waiting.set(connection, queue);
    runtime.setImmediate(() => {
      this.#waiting.delete(connection);
      while (queue.length > 0) {
        const batch = queue.splice(0, LIMITS.searchOutlinesMax);
        const sending = peers.features.has(node, 'hasSearchBatches')
          ? this.#sendTogether(connection, batch)
          : this.#sendSingly(connection, batch);
        sending.catch((thrown: unknown) => {
          for (const { reject } of batch) reject(thrown);
        });
      }
    });
    return queue;
  }

  async #sendTogether({ call }: PeerConnection, batch: Pending[]): Promise<void> {
    const options = { timeoutMs: this.#options.readTimeoutMs };
    while (batch.length > 0) {
      const requests = batch.map(({ request }) => request);
      for (const outcome of await call.peer.outlines.query({ requests }, options)) {
        const pending = batch.shift();
        if ('error' in outcome) pending?.reject(MendlogError.fromShape(outcome.error));
        else pending?.resolve(outcome);
      }
    }
  }

  async #sendSingly({ call }: PeerConnection, batch: Pending[]): Promise<void> {
    const options = { timeoutMs: this.#options.readTimeoutMs };
    while (batch.length > 0)
      await Promise.all(
        batch
          .splice(0, SINGLE_CALLS_MAX)
          .map(({ request, resolve, reject }) =>
            call.peer.outline.query(request, options).then(resolve, reject),
          ),
      );
  }
}
