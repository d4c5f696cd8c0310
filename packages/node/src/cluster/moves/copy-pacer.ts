/**
 * Throttles the copying of partitions during a move (a membership change). Its connections fail once the epoch in which
 * the copy began has ended, and deliver records no faster than the move's rate limit. Without a limit, the copy yields
 * to client requests: it pauses in proportion to the time a page took, which grows with the load.
 */

import { MendlogError } from '@mendlog/core';
import type { Move } from '@mendlog/core/cluster';
import type { CallOptions } from '@mendlog/transport/calls';
import type { CommonParts } from '../../peers/common-parts.js';
import type { PeerConnection, Peers } from '../../peers/peers.js';
import type { PackedRange } from '../../protocol/packed-snapshots.js';

interface CopyPacerOptions extends CommonParts<'runtime' | 'view'> {
  readonly peers: Pick<Peers, 'connectionTo'>;
}

type Fetch = (input: never, options?: CallOptions) => Promise<Pick<PackedRange, 'packed' | 'recordBytes'>>;

const RECORD_CALLS = ['stretch', 'items', 'wholes', 'frames'] as const;
/** The longest single pause. Longer waits are split, so that they do not delay an abort or a shutdown. */
const PAUSE_MS_MAX = 100;
const YIELD_FACTOR = 6;
/**
 * The longest pause after a page if there is no rate limit. On a slow link, a page's duration says little about load.
 */
const YIELD_MS_MAX = 250;
/** The smallest page that is followed by a pause. A smaller one costs no more than a client request. */
const YIELD_BYTES_MIN = 16 * 1024;

/**
 * Returns the minimum time from the request for a page to the next request. Without a rate limit, only the learning
 * phase pauses, because the joint phase should be short.
 */
export function pageCostMs(
  { bytes, tookMs }: { readonly bytes: number; readonly tookMs: number },
  move: Pick<Move, 'phase' | 'bytesPerSecond'> | undefined,
): number {
  if (move?.bytesPerSecond !== undefined) return (1000 * bytes) / move.bytesPerSecond;
  if (move?.phase !== 'learning' || bytes < YIELD_BYTES_MIN) return 0;
  return tookMs + Math.min(YIELD_MS_MAX, YIELD_FACTOR * tookMs);
}

export class CopyPacer {
  readonly #options: CopyPacerOptions;
  readonly #isClosed: () => boolean;
  receivedBytes = 0;
  #epoch = 0;
  /** The time at which the pauses owed for the pages received so far end. */
  #freeAtMs = 0;

  constructor(options: CopyPacerOptions, isClosed: () => boolean) {
    this.#options = options;
    this.#isClosed = isClosed;
  }

  begin(): void {
    this.#epoch = this.#options.view.epoch;
    this.#freeAtMs = 0;
  }

  /** Returns a connection to the node whose record fetches are throttled. Throws CLOSED, FENCED or UNREACHABLE. */
  connectionTo(nodeId: string): PeerConnection {
    this.#check();
    const { call } = this.#options.peers.connectionTo(nodeId);
    const peer: object = Object.create(call.peer);
    for (const name of RECORD_CALLS)
      Object.defineProperty(peer, name, { value: { query: this.#paced(call.peer[name].query) } });
    return { call: Object.create(call, { peer: { value: peer } }) };
  }

  #paced(fetch: Fetch): Fetch {
    const { runtime, view } = this.#options;
    return async (input, options) => {
      this.#check();
      const startedMs = runtime.now();
      const response = await fetch(input, options);
      const page = {
        bytes: response.recordBytes ?? response.packed.length,
        tookMs: runtime.now() - startedMs,
      };
      this.receivedBytes += page.bytes;
      this.#freeAtMs = Math.max(this.#freeAtMs, startedMs) + pageCostMs(page, view.current.move);
      for (; runtime.now() < this.#freeAtMs; this.#check())
        await runtime.pause(Math.min(PAUSE_MS_MAX, Math.ceil(this.#freeAtMs - runtime.now())));
      return response;
    };
  }

  #check(): void {
    if (this.#isClosed()) throw new MendlogError('CLOSED', 'the node is closing');
    this.#options.view.expect(this.#epoch);
  }
}
