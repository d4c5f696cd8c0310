/** Sends the requests of concurrent partition changes to each peer in shared calls. */

import { LIMITS, MendlogError } from '@mendlog/core';
import { NOT_IN_SYNC } from '@mendlog/core/quorum';
import { atIterationEnd, SharedCalls } from '@mendlog/transport/shared-calls';
import type { CommonParts } from '../../peers/common-parts.ts';
import type { Peers } from '../../peers/peer-heartbeats.ts';
import {
  type CatalogOutcome,
  type CatalogRequest,
  type CatalogResponse,
  SHARED_REQUESTS_MAX,
} from '../../protocol/catalog-messages.ts';

interface Fence {
  readonly partition: string;
  readonly counter: number;
}

/** Calls are shared per connection, which is bound to a membership epoch, so that none mixes epochs. */
export class SharedRequests {
  readonly #peers: Peers;
  readonly #steps: SharedCalls<CatalogRequest, CatalogOutcome>;
  readonly #heads: SharedCalls<string, number>;
  readonly #fences: SharedCalls<Fence, boolean>;

  constructor({ runtime, peers }: CommonParts<'runtime' | 'peers'>) {
    const options = { itemsMax: SHARED_REQUESTS_MAX, untilDue: atIterationEnd(runtime) };
    this.#peers = peers;
    this.#steps = new SharedCalls({
      ...options,
      loadOf: ({ entries, newerThan = [] }) => (entries.length + newerThan.length) / LIMITS.batchRecordsMax,
    });
    this.#heads = new SharedCalls({ ...options, ifMissing: () => NOT_IN_SYNC });
    this.#fences = new SharedCalls(options);
  }

  /** A request that must not be abandoned gets a call of its own. */
  async step(nodeId: string, request: CatalogRequest, mayAbandon: boolean): Promise<CatalogResponse> {
    const connection = this.#peers.connectionTo(nodeId);
    const { mergeCatalog, changeCatalog } = connection.call.peer;
    const sendAlone = () => mergeCatalog.mutate(request, { mayAbandon });
    if (!mayAbandon || !this.#peers.isUpgraded(nodeId)) return await sendAlone();
    const outcome = await this.#steps.submit(connection, request, async (requests) =>
      requests.length === 1 ? [sendAlone()] : changeCatalog.mutate({ requests }, { mayAbandon }),
    );
    if ('error' in outcome) throw MendlogError.fromShape(outcome.error);
    return outcome;
  }

  /** Returns the highest counter that the peer knows of, or NOT_IN_SYNC. */
  async head(nodeId: string, partition: string): Promise<number> {
    const connection = this.#peers.connectionTo(nodeId);
    return await this.#heads.submit(
      connection,
      partition,
      async (partitions) => (await connection.call.peer.heads.query({ partitions })).heads,
    );
  }

  /** Raises a fence, whatever the peer's purge watermark. Resolves to whether that succeeded. */
  async fence(nodeId: string, fence: Fence, mayAbandon: boolean): Promise<boolean> {
    const connection = this.#peers.connectionTo(nodeId);
    const { peer } = connection.call;
    if (mayAbandon && this.#peers.isUpgraded(nodeId))
      return await this.#fences.submit(connection, fence, (fences) =>
        peer.fenceAll.mutate({ fences }, { mayAbandon }),
      );
    const { purgedTo } = await peer.purgeDigest.query({ partition: fence.partition });
    return (await peer.fence.mutate({ ...fence, purgedTo }, { mayAbandon })).raised;
  }
}
