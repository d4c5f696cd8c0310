/**
 * Follows a partition at one replica. After a failure it resumes at the same replica if that returns soon,
 * and otherwise fails over. It also leaves a replica that is silent, cut off or behind. See docs/client.md for
 * the guarantees and tail-cursor.ts for why they hold.
 */

import type { LostRecord, TailGap } from '@mendlog/core';
import {
  type ArrivalCursor,
  type Backoff,
  backoffMs,
  decodePacked,
  frameCounter,
  itemsOf as framesOf,
  frameTimeMs,
  MendlogError,
  ORIGIN_LOWEST,
  toMendlogError,
} from '@mendlog/core';
import { LinkedAbort, untilAborted } from '../abort-signals.ts';
import { advancePlace } from './advance-place.ts';
import { CallStart, type TailCall } from './call-start.ts';
import { areFragmented } from './delivered-runs.ts';
import { TailGaps } from './detect-tail-gaps.ts';
import { hasReached } from './replica-comparison.ts';
import { type TailCursor, TailCursorTracker, type TailPlace } from './tail-cursor.ts';
import type { TailEnd, TailItem, TailQuery } from './tail-messages.ts';
import type { TailNode, TailNodes } from './tail-nodes.ts';
import { TailProbes } from './tail-probes.ts';
import { isTransient, TailReplicas } from './tail-replicas.ts';

export interface TailSettings {
  readonly from: 'now' | 'start' | TailCursor;
  /** The call at which a tail from 'now' starts. Without it, the tail starts when it has reached the replicas. */
  readonly call?: TailCall | undefined;
  /**
   * The counter after which a tail from 'start' expects records. A trim above it is reported as a gap, even if it
   * happened before the tail began.
   */
  readonly startsAfter?: number | undefined;
  /** Skips the records written before this time. All records up to `startsAfter` are known to be among them. */
  readonly sinceMs?: number | undefined;
  readonly patienceMs?: number | undefined;
  /** Whether the caller has already waited, so that the tail fails over at once if its replica is down at the start. */
  readonly hasWaited?: boolean | undefined;
  /**
   * Ignores the cursor's low-water mark, so that a replica in which the tail has no position is read from its start.
   */
  readonly ignoresLowWater?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly onBegin?: (() => void) | undefined;
  /** Called when the tail has delivered what a majority of the replicas held at its start, or at its last failover. */
  readonly onCaughtUp?: (() => void) | undefined;
  /** Called after each comparison of the replicas, which may have moved the cursor. */
  readonly onCompared?: (() => void) | undefined;
  /** Called with each gap, and the highest counter that the tail is known to have reached. */
  readonly onGap: (gap: TailGap, reachedTo: number) => void;
  readonly onLost: (record: LostRecord) => void;
  /** Called when corrupt records block a replica's tail. It is not called again until records have been delivered. */
  readonly onBlocked?: ((error: MendlogError) => void) | undefined;
  /** Called once per outage, if failing over to the other replicas has not ended it. */
  readonly onOutage?: ((error: MendlogError) => void) | undefined;
}

export interface TailedFrame {
  readonly frame: Uint8Array;
  readonly cursor: TailCursor;
}

type Pages = AsyncGenerator<Iterable<TailedFrame>, void, undefined>;

const PATIENCE_MS = 60_000;
/** How long to wait for the serving replica to return before failing over. */
const FAILOVER_MS = 2000;
/** How long an outage lasts before it is reported, which leaves time to try the other replicas. */
const REPORT_MS = 2 * FAILOVER_MS;
const BACKOFF: Backoff = { firstMs: 25, maxMs: 1000 };

export class Tail {
  readonly #partition: string;
  readonly #nodes: TailNodes;
  readonly #options: TailSettings;
  readonly #replicas: TailReplicas;
  /** The replicas that have failed in this outage. */
  readonly #tried = new Set<string>();
  /** The nodes that have rejected the tail's position because their store was replaced. */
  readonly #replaced = new Set<string>();
  /** Whether a node has rejected the tail's position, and no node has sent a page since. */
  #hasLostPlace = false;
  #hasUsedLowWater = false;
  #isBlocked = false;
  #isOutageReported = false;
  #places: TailCursorTracker;
  #start: CallStart | undefined;
  #outageSinceMs: number | undefined;
  #failures = 0;

  /** Throws BAD_REQUEST for an invalid cursor. */
  constructor(partition: string, nodes: TailNodes, options: TailSettings) {
    this.#partition = partition;
    this.#nodes = nodes;
    this.#options = options;
    this.#replicas = new TailReplicas(nodes, partition);
    this.#places = startOf(partition, options);
    this.#places.sinceMs ??= options.sinceMs;
  }

  /** The cursor that resumes after the pages consumed so far. Read it only between pages. */
  get cursor(): TailCursor | undefined {
    return this.#places.cursor;
  }

  /** Whether the tail has skipped records by the low-water mark, on a replica in which it had no position. */
  get hasUsedLowWater(): boolean {
    return this.#hasUsedLowWater;
  }

  /**
   * Returns the given cursor of this tail, with its positions in the other replicas advanced to match it if that avoids
   * redelivery after a failover. The positions in unreachable replicas are listed last.
   */
  async aligned(cursor: TailCursor): Promise<TailCursor> {
    if (!areFragmented(cursor.delivered)) return cursor;
    const places = new Map(cursor.others.map((place) => [place.node, place]));
    const others = this.#replicas.known.filter((node) => node.id !== cursor.node && node.isResponsive());
    await Promise.allSettled(
      others.map(async (node) => {
        const place = await advancePlace(this.#replicas, cursor, node);
        if (place !== undefined) places.set(node.id, place);
      }),
    );
    const isStale = ({ node }: TailPlace): number => Number(!others.some(({ id }) => id === node));
    return { ...cursor, others: [...places.values()].sort((a, b) => isStale(a) - isStale(b)) };
  }

  /**
   * Yields the tail's records page by page, starting with an empty page. The caller must consume each page fully before
   * requesting the next.
   */
  async *pages(): Pages {
    const { from, hasWaited, signal } = this.#options;
    await untilAborted(signal, () => this.#replicas.discover());
    if (from === 'now') await this.#beginNow();
    const serving = this.#serving();
    if (hasWaited && !(serving?.isOpen() && serving.isResponsive())) this.#places.serve(undefined);
    yield [];
    for (;;) {
      signal?.throwIfAborted();
      const node = this.#choose();
      if (node === undefined) await this.#backOff(this.#unreachable());
      else yield* this.#servedBy(node);
    }
  }

  /** Reports the gaps that a partition's watermarks reveal, unless they were reported before. */
  reportGaps(watermarks: Pick<TailItem, 'trimmedTo' | 'purgedTo' | 'rewrites'>): void {
    for (const gap of this.#places.gaps.before(watermarks)) this.#options.onGap(gap, this.#places.reachedTo);
  }

  /** Starts at the current ends of the replicas. Unlike endCursor(), this needs only one of them to respond. */
  async #beginNow(): Promise<void> {
    const { call, signal } = this.#options;
    const { runtime } = this.#nodes;
    const start = call && new CallStart(call);
    for (;;) {
      const askedMs = runtime.now();
      const observe = (node: string, end: TailEnd): void =>
        start?.observe(node, end, [askedMs, runtime.now()]);
      const ends = await untilAborted(signal, () => this.#replicas.ends({}, observe));
      if (ends.size > 0) {
        const how = { replicas: this.#replicas.known.length, beforeMs: start?.beforeMs };
        this.#places = TailCursorTracker.fromEnds(this.#partition, ends, how);
        if (start !== undefined) start.lowWater = this.#places.lowWater.counter;
        this.#start = start;
        this.#working();
        this.#options.onBegin?.();
        return;
      }
      this.#outageSinceMs ??= askedMs;
      await this.#backOff(this.#unreachable());
    }
  }

  #serving(): TailNode | undefined {
    return this.#replicas.known.find(({ id }) => id === this.#places.serving);
  }

  /** Picks the replica to read from: the serving one, and no other until that has been failing for FAILOVER_MS. */
  #choose(): TailNode | undefined {
    const { known } = this.#replicas;
    const serving = this.#serving();
    if (serving !== undefined && this.#outageMs() < FAILOVER_MS)
      return serving.isOpen() ? serving : undefined;
    const open = known.filter((node) => node.isOpen());
    // Try each replica before repeating one, since a replica may accept connections and still not serve.
    if (open.every(({ id }) => this.#tried.has(id))) this.#tried.clear();
    const untried = open.filter(({ id }) => !this.#tried.has(id));
    const responsive = untried.filter((node) => node.isResponsive());
    const placed = responsive.filter(({ id }) => this.#places.of(id) !== undefined);
    const { delivered, others = [] } = this.cursor ?? {};
    const rank = ({ id }: TailNode): number => others.findIndex(({ node }) => node === id);
    // If the delivered versions are too fragmented to filter repeats, prefer the freshest position, as aligned() ranks
    // them.
    if (areFragmented(delivered)) placed.sort((a, b) => rank(a) - rank(b));
    return placed[0] ?? responsive[0] ?? untried[0];
  }

  /** Yields pages from one replica, and returns when it stops serving. Throws if the error is permanent. */
  async *#servedBy(node: TailNode): Pages {
    const places = this.#places;
    places.serve(node.id);
    places.gaps.restart(this.#hasLostPlace && places.of(node.id) === undefined);
    let error: MendlogError;
    let better: TailNode | undefined;
    try {
      using lost = new LinkedAbort(this.#options.signal);
      using probes = new TailProbes({
        runtime: this.#nodes.runtime,
        partition: this.#partition,
        watch: this.#nodes.watch,
        onCompared: this.#options.onCompared,
        replicas: this.#replicas,
        places,
        serving: node,
        onResponse: () => this.#working(),
        onCaughtUp: this.#options.onCaughtUp,
        onFailure: (failure) => lost.abort(failure),
        onBehind(other) {
          better = other;
          lost.abort(new MendlogError('UNAVAILABLE', `${node.id} is behind ${other.id}`));
        },
      });
      const until = this.#endToSkipTo(node);
      for await (const item of node.pages(this.#queryFor(node), lost.signal)) {
        if (item.arrivals.length > 0) {
          this.#isBlocked = false;
          this.#working();
          probes.active();
        }
        yield this.#deliver(node, item, until);
        if (until !== undefined && hasReached(places.of(node.id), until))
          return places.reached(node.id, until);
        if (item.atEnd) void probes.reachedEnd();
      }
      error = new MendlogError('CONNECTION_LOST', `${node.id} ended the tail`);
    } catch (thrown) {
      this.#options.signal?.throwIfAborted();
      error = toMendlogError(thrown);
    }
    if (better === undefined) await this.#failed(node, error);
    else places.serve(better.id);
  }

  /**
   * A tail that starts at its call skips by the low-water mark only up to a replica's end, and then subscribes again.
   * Whatever has arrived since is new, even with a low version and an old time.
   */
  #endToSkipTo({ id }: TailNode): ArrivalCursor | undefined {
    const isAtStart =
      this.#places.of(id) === undefined && this.#places.lowWater.timeMs === this.#start?.beforeMs;
    return isAtStart ? this.#start?.ends.get(id)?.end : undefined;
  }

  #queryFor({ id }: TailNode): TailQuery {
    const after = this.#places.of(id);
    const { timeMs } = this.#places.lowWater;
    // Without a majority there is no low-water mark, but the tail need not read the whole partition for that.
    const counter = this.#places.lowWater.counter || (this.#start?.ends.get(id)?.head ?? 0);
    const above = { fromVersion: { counter: counter + 1, origin: ORIGIN_LOWEST }, fromTimeMs: timeMs };
    const from = after === undefined && counter > 0 && !this.#options.ignoresLowWater ? above : { after };
    this.#hasUsedLowWater ||= from === above;
    return { partition: this.#partition, withProgress: true, ...from };
  }

  *#deliver({ id }: TailNode, item: TailItem, until: ArrivalCursor | undefined): Generator<TailedFrame> {
    const { packed, arrivals, ordinals, cursor } = item;
    const { storeId } = cursor;
    const places = this.#places;
    this.#hasLostPlace = false;
    this.reportGaps(item);
    for (const version of item.lost ?? []) this.#options.onLost({ partition: this.#partition, version });
    let i = 0;
    for (const group of decodePacked(packed)) {
      for (const frame of framesOf(group)) {
        const [arrival, ordinal] = [arrivals[i], ordinals[i]];
        if (arrival === undefined || ordinal === undefined)
          throw new MendlogError('MALFORMED', 'a tail page is missing the position of a record');
        const place = { node: id, storeId, arrival, ordinal };
        if (until?.storeId === storeId && !hasReached(until, place)) return places.reached(id, until);
        places.gaps.delivered(frameCounter(frame));
        const isOlder =
          frameTimeMs(frame) < (places.sinceMs ?? -Infinity) || this.#start?.isOlder(frame, place);
        this.#pass(place);
        if (!isOlder && places.admit(frame)) yield { frame, cursor: places.cursorAt(place) };
        // Advance only after the yield, when the consumer has received the record.
        places.reached(id, { storeId, arrival, ordinal });
        i++;
      }
    }
    places.reached(id, cursor);
    this.#pass({ node: id, ...cursor });
  }

  /** A tail that starts at its call gets positions in the other replicas once it has delivered what they held. */
  #pass(place: TailPlace): void {
    for (const [node, { end }] of this.#start?.passed(place) ?? []) {
      if (this.#places.of(node) === undefined) this.#places.reached(node, end);
      this.#places.serve(place.node);
    }
  }

  async #failed(node: TailNode, error: MendlogError): Promise<void> {
    const { id } = node;
    // A store rejects a position that belongs to another store.
    const isReplaced = error.code === 'BAD_REQUEST' && this.#places.of(id) !== undefined;
    if (isReplaced) this.#storeReplaced(id);
    else if (!this.#replicas.learnFrom(error) && !isTransient(error)) throw error;
    const isCorrupt = error.details.isCorrupt === true;
    if (isCorrupt && !this.#isBlocked) this.#options.onBlocked?.(error);
    this.#isBlocked ||= isCorrupt;
    if (isReplaced || isCorrupt || (node.isOpen() && !node.isResponsive())) this.#places.serve(undefined);
    this.#tried.add(id);
    await this.#backOff(error);
  }

  /**
   * Drops the position in a node whose store was replaced. Throws BAD_REQUEST if the tail began at a cursor of an
   * earlier release, and the stores of all replicas have been replaced.
   */
  #storeReplaced(node: string): void {
    const { from } = this.#options;
    this.#places.forget(node);
    this.#replaced.add(node);
    this.#hasLostPlace = true;
    const isEarlier = typeof from === 'object' && from.partition === undefined;
    if (!isEarlier || !this.#replicas.known.every(({ id }) => this.#replaced.has(id))) return;
    throw new MendlogError(
      'BAD_REQUEST',
      `the stores of ${this.#partition} that this cursor refers to no longer exist: restart from 'start' or 'now'`,
      { details: { wiped: [...this.#replaced] } },
    );
  }

  #unreachable(): MendlogError {
    return this.#nodes.whyUnreachable?.() ?? new MendlogError('UNREACHABLE', 'no replica can be reached');
  }

  #working(): void {
    this.#isOutageReported = false;
    this.#outageSinceMs = undefined;
    this.#failures = 0;
    this.#tried.clear();
    this.#replaced.clear();
  }

  /** Waits before a retry. Throws UNAVAILABLE once the outage has lasted for `patienceMs`. */
  async #backOff(cause: MendlogError): Promise<void> {
    const { patienceMs = PATIENCE_MS, signal } = this.#options;
    const { runtime } = this.#nodes;
    this.#nodes.expectAccess();
    this.#outageSinceMs ??= runtime.now();
    const leftMs = patienceMs - this.#outageMs();
    if (leftMs <= 0) {
      const why = `no replica of ${this.#partition} has served this tail for ${patienceMs} ms: resume from its last cursor (${cause.message})`;
      throw new MendlogError('UNAVAILABLE', why, { cause });
    }
    if (this.#outageMs() >= REPORT_MS) this.#reportOutage(cause);
    const untilFailoverMs = FAILOVER_MS - this.#outageMs();
    const pauseMs = Math.min(backoffMs(BACKOFF, ++this.#failures, runtime.random()), leftMs);
    await runtime.pause(untilFailoverMs > 0 ? Math.min(pauseMs, untilFailoverMs) : pauseMs, signal);
  }

  #reportOutage(cause: MendlogError): void {
    if (this.#isOutageReported || this.#isBlocked) return;
    this.#isOutageReported = true;
    const why = `a tail of ${this.#partition} is waiting: ${cause.message}`;
    this.#options.onOutage?.(new MendlogError('UNAVAILABLE', why, { cause, details: cause.details }));
  }

  #outageMs(): number {
    return this.#outageSinceMs === undefined ? 0 : this.#nodes.runtime.now() - this.#outageSinceMs;
  }
}

function startOf(partition: string, { from, sinceMs, startsAfter }: TailSettings): TailCursorTracker {
  if (from !== 'now' && from !== 'start') return TailCursorTracker.fromCursor(partition, from);
  if (sinceMs !== undefined && startsAfter)
    return TailCursorTracker.fromTime(partition, sinceMs, startsAfter);
  return new TailCursorTracker(partition, new TailGaps(partition, undefined, startsAfter));
}
