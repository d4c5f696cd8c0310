/**
 * One retention pass over a partition, run by its leader. It is a pure state machine: the caller performs
 * each step and passes in the result.
 *
 *   cleaned --> level --> tombstones --> trim --> cleaned --> trim --> ... --> nothing
 *
 * A leader that was down has missed writes and deletions. So before trimming it syncs with enough replicas to
 * form a majority, which gives it every acknowledged record.
 */
import type { CompleteStore } from '../../ports/complete-store.js';
import { countTombstones } from './count-tombstones.js';
import type { HeldTotals, Retention } from './max-age-and-size-limits.js';
import { type RetentionPage, retentionPage, syncedWith } from './retention-page.js';

export interface RetentionPassPorts {
  readonly self: string;
  readonly partition: string;
  readonly primaries: readonly string[];
  readonly store: Pick<
    CompleteStore,
    'summary' | 'readRange' | 'list' | 'head' | 'tombstones' | 'purgedTo' | 'oldestSegments' | 'usage'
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
  /** Count the tombstones. */
  | { readonly need: 'tombstones' }
  /** Trim on all replicas and wait for a majority to flush, provided the options are still current. */
  | { readonly need: 'trim'; readonly counter: number }
  | { readonly need: 'nothing' };

/** Pages per partition per pass, so that one partition does not delay the others. */
const PAGES_MAX = 100;

/** The maximum number of pages scanned for new tombstones after a trim. If more have arrived, this pass ends. */
const RECOUNT_PIECES_MAX = 16;

const NOTHING: RetentionStep = { need: 'nothing' };

export class RetentionPass {
  readonly #ports: RetentionPassPorts;
  #tombstones: HeldTotals['tombstones'];
  /** The head when the tombstones were last counted. */
  #countedTo = 0;
  #page: RetentionPage | undefined;
  #pages = 0;

  constructor(ports: RetentionPassPorts) {
    this.#ports = ports;
  }

  start(): RetentionStep {
    return this.#ports.retention() === undefined ? NOTHING : { need: 'cleaned' };
  }

  cleaned(): RetentionStep {
    if (this.#page !== undefined)
      return this.#page.isFullyTrimmed && this.#countNewTombstones() ? this.#trim() : NOTHING;
    // Count tombstones as records first: if nothing expires even then, there is no need to sync.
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

  counted(tombstones: NonNullable<HeldTotals['tombstones']>): RetentionStep {
    this.#tombstones = tombstones;
    this.#countedTo = this.#ports.store.head(this.#ports.partition);
    return this.#trim();
  }

  trimmed(): RetentionStep {
    return { need: 'cleaned' };
  }

  /**
   * Adds the tombstones that arrived during a trim to the totals. Otherwise they would count as live records, and cause
   * live ones to be trimmed. Returns false if too many records have arrived to scan.
   */
  #countNewTombstones(): boolean {
    const { store, partition } = this.#ports;
    const counting = countTombstones(store, partition, this.#countedTo);
    for (let pieces = 0; pieces < RECOUNT_PIECES_MAX; pieces++) {
      const { done, value } = counting.next();
      if (done !== true) continue;
      const { records = 0, bytes = 0 } = this.#tombstones ?? {};
      this.#tombstones = { records: records + value.records, bytes: bytes + value.bytes };
      this.#countedTo = store.head(partition);
      return true;
    }
    return false;
  }

  #trim(): RetentionStep {
    const page = this.#pages++ < PAGES_MAX ? this.#oldest() : undefined;
    if (page === undefined) return NOTHING;
    const { records = 0, bytes = 0 } = this.#tombstones ?? {};
    this.#page = page;
    this.#tombstones = {
      records: records - page.tombstones.records,
      bytes: bytes - page.tombstones.bytes,
    };
    return { need: 'trim', counter: page.cut };
  }

  #oldest(): RetentionPage | undefined {
    const { store, partition } = this.#ports;
    const retention = this.#ports.retention();
    if (retention === undefined) return undefined;
    const nowMs = this.#ports.nowMs();
    return retentionPage(store, partition, { retention, tombstones: this.#tombstones, nowMs });
  }
}
