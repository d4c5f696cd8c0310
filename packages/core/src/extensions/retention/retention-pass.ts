/**
 * One retention pass over a partition, run by its leader. It is a pure state machine: the caller performs
 * each step and passes in the result.
 *
 *   cleaned --> level --> tombstones --> trim --> cleaned --> trim --> ... --> nothing
 *
 * A leader that was down has missed writes and deletions. So before trimming it syncs with enough replicas to
 * form a majority, which gives it every acknowledged record.
 */
import type { Store } from '../../ports/store.ts';
import type { Retention } from '../../ports/stored/catalog.ts';
import { findErasers } from './count-erasers.ts';
import { countTombstones } from './count-tombstones.ts';
import { minus, NO_RECORDS, sumOf, type Uncounted } from './per-partition-limits.ts';
import { type RetentionPage, retentionPage, syncedWith } from './retention-page.ts';

export interface RetentionPassPorts {
  readonly self: string;
  readonly partition: string;
  readonly primaries: readonly string[];
  readonly store: Pick<
    Store,
    | 'summary'
    | 'readRange'
    | 'list'
    | 'head'
    | 'tombstones'
    | 'erasers'
    | 'purgedTo'
    | 'oldestSegments'
    | 'usage'
  >;
  /** The retention policy in the locally committed options. */
  retention(): Retention | undefined;
  /** Whether a node is up and in sync on the partition. */
  isInSync(nodeId: string): boolean;
  /** The cluster's trusted time, if known. */
  nowMs(): number | undefined;
}

export type RetentionStep =
  /** Wait, for a bounded time, until trimmed records are removed. Totals are inaccurate before that. */
  | { readonly need: 'cleaned' }
  /** Run an anti-entropy session with each of these nodes. */
  | { readonly need: 'level'; readonly nodes: readonly string[] }
  /** Run `count()`, which counts the tombstones and erasers. */
  | { readonly need: 'tombstones' }
  /** Trim on all replicas and wait for a majority to flush, provided the options are still current. */
  | { readonly need: 'trim'; readonly counter: number }
  | { readonly need: 'nothing' };

/** Pages per partition per pass, so that one partition does not delay the others. */
const PAGES_MAX = 100;

/** The maximum number of pages scanned for new tombstones or erasers before a trim. If more have arrived, this pass ends. */
const RECOUNT_PIECES_MAX = 16;

const NOTHING: RetentionStep = { need: 'nothing' };

export class RetentionPass {
  readonly #ports: RetentionPassPorts;
  #tombstones = NO_RECORDS;
  #erasers = NO_RECORDS;
  /** The heads when the tombstones and the erasers were last counted. */
  #tombstonesTo = 0;
  #erasersTo = 0;
  #page: RetentionPage | undefined;
  #pages = 0;

  constructor(ports: RetentionPassPorts) {
    this.#ports = ports;
  }

  start(): RetentionStep {
    return this.#ports.retention() === undefined ? NOTHING : { need: 'cleaned' };
  }

  cleaned(): RetentionStep {
    if (this.#page !== undefined) return this.#page.isFullyTrimmed ? this.#trim() : NOTHING;
    // Count tombstones and erasers as records first: if nothing expires even then, there is no need to sync.
    if (this.#oldest() === undefined) return NOTHING;
    const { primaries, self } = this.#ports;
    const nodes = syncedWith(primaries, self, (nodeId) => this.#ports.isInSync(nodeId));
    // @mutation leader-not-synced
    return nodes === undefined ? NOTHING : { need: 'level', nodes };
  }

  /**
   * Takes the result of the `level` step. `isCaughtUp` means that this node now has everything that each peer held when
   * its session began.
   */
  synced(isCaughtUp: boolean): RetentionStep {
    return isCaughtUp ? { need: 'tombstones' } : NOTHING;
  }

  /** Performs the `tombstones` step. Yields after each page. */
  *count(): Generator<void, RetentionStep> {
    const { store, partition } = this.#ports;
    const from = (store.summary(partition)?.trimmedTo ?? 0) + 1;
    this.#erasers = sumOf(yield* findErasers(store, partition, from));
    this.#erasersTo = store.head(partition);
    this.#tombstones = yield* countTombstones(store, partition);
    this.#tombstonesTo = store.head(partition);
    return this.#trim();
  }

  trimmed(): RetentionStep {
    return { need: 'cleaned' };
  }

  /**
   * Adds the tombstones and erasers that have arrived since the last count to the totals. Otherwise they would count as
   * live records, and cause live ones to be trimmed. Returns false if too many records have arrived to scan.
   */
  #countArrivals(): boolean {
    const { store, partition } = this.#ports;
    const tombstones = atOnce(countTombstones(store, partition, this.#tombstonesTo));
    const erasers = atOnce(findErasers(store, partition, this.#erasersTo + 1));
    if (tombstones === undefined || erasers === undefined) return false;
    this.#tombstones = sumOf([this.#tombstones, tombstones]);
    this.#erasers = sumOf([this.#erasers, ...erasers]);
    this.#tombstonesTo = store.head(partition);
    this.#erasersTo = this.#tombstonesTo;
    return true;
  }

  #trim(): RetentionStep {
    if (this.#pages++ >= PAGES_MAX || !this.#countArrivals()) return NOTHING;
    const page = this.#oldest({ tombstones: this.#tombstones, erasers: this.#erasers });
    if (page === undefined) return NOTHING;
    this.#page = page;
    this.#tombstones = minus(this.#tombstones, page.tombstones);
    this.#erasers = minus(this.#erasers, page.erasers);
    return { need: 'trim', counter: page.cut };
  }

  #oldest(uncounted?: Uncounted): RetentionPage | undefined {
    const { store, partition } = this.#ports;
    const retention = this.#ports.retention();
    if (retention === undefined) return undefined;
    return retentionPage(store, partition, { retention, uncounted, nowMs: this.#ports.nowMs() });
  }
}

/** Runs a count without yielding. Returns undefined if it has too many pages. */
function atOnce<Result>(counting: Generator<void, Result>): Result | undefined {
  for (let pieces = 0; pieces < RECOUNT_PIECES_MAX; pieces++) {
    const { done, value } = counting.next();
    if (done === true) return value;
  }
  return undefined;
}
