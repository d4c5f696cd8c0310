/**
 * Follows a partition at one replica. After a failure it resumes at the same replica if that returns soon,
 * and otherwise fails over. See docs/client.md for the guarantees and tail-cursor.ts for why they hold.
 *
 * It periodically probes the serving replica, because an unresponsive one looks like an idle partition, and
 * compares roots with the other replicas, so that few records are repeated after a failover.
 */

import {
  type Backoff,
  backoffMs,
  decodePacked,
  itemsOf as framesOf,
  MendlogError,
  ORIGIN_LOWEST,
  toMendlogError,
} from '@mendlog/core';
import { itemsOf } from '@mendlog/transport/items';
import type { Timer } from '@mendlog/transport/runtime';
import type { NodePool, PoolNode } from './node-pool.js';
import { namesOf } from './option-names.js';
import { type TailCursor, TailPlaces } from './tail-cursor.js';
import { replicaSetFrom, TailReplicas } from './tail-replicas.js';

export interface TailOptions {
  /**
   * Where to start. `now` (default): records whose append starts after the first `next()` has reached the
   * nodes. `start`: all existing records too. A cursor: the records after the one it came from.
   */
  readonly from?: 'now' | 'start' | TailCursor | undefined;
  /** How long to retry without a reachable replica before throwing UNAVAILABLE. Defaults to 60,000. */
  readonly patienceMs?: number | undefined;
  /** Aborts the tail, even while it is waiting. It then throws the signal's reason. */
  readonly signal?: AbortSignal | undefined;
  /** Called once a tail from `now` has reached the nodes. Records appended after that are delivered. */
  readonly onBegin?: (() => void) | undefined;
  /** Called for each record that the codec cannot decode, which is skipped. By default, throws MALFORMED. */
  readonly onUnreadable?: ((error: MendlogError) => void) | undefined;
}

export const TAIL_OPTION_NAMES = namesOf<TailOptions>({
  from: true,
  patienceMs: true,
  signal: true,
  onBegin: true,
  onUnreadable: true,
});

export interface TailedFrame {
  readonly frame: Uint8Array;
  readonly cursor: TailCursor;
}

/** One page of a replica's arrivals: frame i arrived at `arrivals[i]`, `ordinals[i]`. */
interface TailItem {
  readonly packed: Uint8Array;
  readonly arrivals: readonly number[];
  readonly ordinals: readonly number[];
  readonly cursor: { readonly storeId: string; readonly arrival: number; readonly ordinal: number };
}

const PATIENCE_MS = 60_000;
/** How long to wait for the serving replica to return before failing over. */
const FAILOVER_MS = 2000;
const BACKOFF: Backoff = { firstMs: 25, maxMs: 1000 };
/** If a subscription lasted this long, its failure counts as a new outage. */
const STEADY_MS = 1000;
const CHECK_MS = 3000;

const TRANSIENT: ReadonlySet<string> = new Set([
  'CONNECTION_LOST',
  'UNREACHABLE',
  'UNAVAILABLE',
  'OVERLOADED',
  'REQUEST_TIMEOUT',
  'CLOSED',
]);

export class Tail {
  readonly #partition: string;
  readonly #pool: NodePool;
  readonly #options: TailOptions;
  readonly #replicas: TailReplicas;
  #places = new TailPlaces();
  #outageSinceMs: number | undefined;
  #failures = 0;

  constructor(partition: string, pool: NodePool, options: TailOptions) {
    this.#partition = partition;
    this.#pool = pool;
    this.#options = options;
    this.#replicas = new TailReplicas(pool, partition);
  }

  /** The caller must consume each page fully before requesting the next. */
  async *pages(): AsyncGenerator<Iterable<TailedFrame>, void, undefined> {
    const { from = 'now' } = this.#options;
    if (from !== 'now' && from !== 'start') this.#places = TailPlaces.fromCursor(from);
    await this.#pool.ready();
    await this.#replicas.attempted();
    if (from === 'now') await this.#beginNow();
    for (;;) {
      this.#options.signal?.throwIfAborted();
      const node = this.#choose();
      if (node === undefined)
        await this.#backOff(new MendlogError('UNREACHABLE', 'no replica can be reached'));
      else yield* this.#servedBy(node);
    }
  }

  async #beginNow(): Promise<void> {
    for (;;) {
      this.#options.signal?.throwIfAborted();
      const ends = await this.#replicas.ends();
      if (ends.size > 0) {
        this.#places = TailPlaces.fromEnds(ends, this.#replicas.count);
        this.#outageSinceMs = undefined;
        this.#options.onBegin?.();
        return;
      }
      await this.#backOff(new MendlogError('UNREACHABLE', 'no replica can be reached'));
    }
  }

  /** Prefers the serving replica, and picks no other until it has been failing for FAILOVER_MS. */
  #choose(): PoolNode | undefined {
    const candidates = this.#replicas.candidates();
    const at = candidates.findIndex(({ id }) => id === this.#places.serving);
    const serving = candidates[at];
    // Round-robin, or the tail could alternate between two silent replicas.
    const open = [...candidates.slice(at + 1), ...candidates.slice(0, at + 1)].filter(
      ({ connection }) => connection.isOpen,
    );
    // This also abandons a replica that accepts connections but does not serve.
    const isLate = this.#outageMs() >= FAILOVER_MS;
    if (serving !== undefined && !isLate) return open.includes(serving) ? serving : undefined;
    return open.find(({ connection }) => connection.isResponsive) ?? open[0];
  }

  /** Returns when the replica stops serving. Throws if the error is not transient. */
  async *#servedBy(node: PoolNode): AsyncGenerator<Iterable<TailedFrame>, void, undefined> {
    const after = this.#places.of(node.id);
    this.#places.serve(node.id);
    const lost = new AbortController();
    const { signal: stopped } = this.#options;
    const signal = stopped === undefined ? lost.signal : AbortSignal.any([stopped, lost.signal]);
    const beganMs = this.#pool.runtime.now();
    const stopProbes = this.#startProbes(node, lost);
    try {
      for await (const item of itemsOf<TailItem>(
        (how) => {
          const { lowWater } = this.#places;
          const isWithin = after !== undefined || lowWater === 0;
          const fromVersion = isWithin ? undefined : { counter: lowWater + 1, origin: ORIGIN_LOWEST };
          const place = after && { storeId: after.storeId, arrival: after.arrival, ordinal: after.ordinal };
          const input = { partition: this.#partition, after: place, fromVersion };
          return node.connection.call.batches.tail.subscribe(input, how);
        },
        { signal },
      )) {
        this.#outageSinceMs = undefined;
        this.#failures = 0;
        yield this.#deliver(node, item);
      }
      throw new MendlogError('CONNECTION_LOST', `${node.connection.url} ended the tail`);
    } catch (thrown) {
      stopped?.throwIfAborted();
      const error = toMendlogError(thrown);
      // A subscription to a silent replica lasts too, until a check fails.
      if (!lost.signal.aborted && this.#pool.runtime.now() - beganMs >= STEADY_MS)
        this.#outageSinceMs = undefined;
      await this.#failed(node, error);
    } finally {
      stopProbes();
    }
  }

  *#deliver({ id }: PoolNode, { packed, arrivals, ordinals, cursor }: TailItem): Generator<TailedFrame> {
    const { storeId } = cursor;
    let i = 0;
    for (const group of decodePacked(packed)) {
      for (const frame of framesOf(group)) {
        const [arrival, ordinal] = [arrivals[i], ordinals[i]];
        if (arrival === undefined || ordinal === undefined)
          throw new MendlogError('MALFORMED', 'a tail page is missing the position of a record');
        yield { frame, cursor: this.#places.cursorAt({ node: id, storeId, arrival, ordinal }) };
        // Advance only after the yield, when the consumer has received the record.
        this.#places.reached(id, { storeId, arrival, ordinal });
        i++;
      }
    }
    this.#places.reached(id, cursor);
  }

  async #failed(node: PoolNode, error: MendlogError): Promise<void> {
    const replicaIds = replicaSetFrom(error);
    if (replicaIds !== undefined) this.#replicas.learn(replicaIds);
    // A store rejects a position that belongs to another store.
    else if (error.code === 'BAD_REQUEST' && this.#places.of(node.id) !== undefined)
      this.#replicas.markWiped(node.id);
    else if (!TRANSIENT.has(error.code)) throw error;
    // Throws if all replicas are wiped or the client is closed.
    this.#replicas.candidates();
    await this.#backOff(error);
  }

  /** Waits before a retry. Throws UNAVAILABLE once the outage has lasted for `patienceMs`. */
  async #backOff(cause: MendlogError): Promise<void> {
    const { patienceMs = PATIENCE_MS, signal } = this.#options;
    this.#outageSinceMs ??= this.#pool.runtime.now();
    const leftMs = patienceMs - this.#outageMs();
    if (leftMs <= 0) {
      const why = `no replica of ${this.#partition} has served this tail for ${patienceMs} ms: resume from its last cursor`;
      throw new MendlogError('UNAVAILABLE', why, { cause });
    }
    this.#failures++;
    await this.#pool.runtime.pause(
      Math.min(backoffMs(BACKOFF, this.#failures, this.#pool.runtime.random()), leftMs),
      signal,
    );
  }

  #outageMs(): number {
    return this.#outageSinceMs === undefined ? 0 : this.#pool.runtime.now() - this.#outageSinceMs;
  }

  /** Starts probing the replicas periodically. Returns a function that stops it. */
  #startProbes(node: PoolNode, lost: AbortController): () => void {
    let timer: Timer | undefined;
    let compared: unknown;
    const check = async () => {
      const place = this.#places.of(node.id);
      const sentMs = this.#pool.runtime.now();
      try {
        if (place !== undefined && place !== compared) {
          const { storeId, arrival, ordinal } = place;
          const ends = await this.#replicas.ends({ node: node.id, place: { storeId, arrival, ordinal } });
          if (!ends.has(node.id)) throw new MendlogError('CONNECTION_LOST', 'the replica is not responding');
          // Once all replicas match, there is nothing to compare until a new record arrives.
          if (!lost.signal.aborted && this.#places.advance(ends) === this.#replicas.count) compared = place;
        } else await this.#replicas.end(node, undefined);
        if (!lost.signal.aborted) this.#outageSinceMs = undefined;
      } catch (thrown) {
        if (!lost.signal.aborted) this.#outageSinceMs ??= sentMs;
        lost.abort(toMendlogError(thrown));
      }
      if (!lost.signal.aborted) wait();
    };
    const wait = () => {
      timer = this.#pool.runtime.setTimeout(() => void check(), CHECK_MS);
      timer.unref();
    };
    wait();
    return () => {
      lost.abort(new MendlogError('CONNECTION_LOST', 'the tail has left this replica'));
      this.#pool.runtime.clearTimeout(timer);
    };
  }
}
