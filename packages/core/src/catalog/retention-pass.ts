/**
 * One look of the node that leads a partition at what the partition's retention keeps no longer. Pure: the shell does what a
 * step needs, and hands in what came of it.
 *
 *   cleaned --> level --> tombstones --> trim --> cleaned --> trim --> ... --> nothing
 *
 * A leader that was away holds what was deleted meanwhile, and lacks what was written. So before anything goes it takes
 * in what other primaries hold, so many that with it they are a majority: then it has all that was acknowledged.
 */
import type { Store } from '../ports/store.js';
import { countTombstones } from './count-tombstones.js';
import type { HeldTotals, Retention } from './retention.js';
import { type RetentionPage, retentionPage, syncedWith } from './retention-page.js';

export interface RetentionPassPorts {
  readonly self: string;
  readonly partition: string;
  readonly primaries: readonly string[];
  readonly store: Pick<Store, 'summary' | 'readRange' | 'list' | 'head' | 'tombstones' | 'purgedTo'>;
  /** By the options that are in force here. */
  retention(): Retention | undefined;
  /** Whether a node is alive and has a vote on the partition. */
  isInSync(nodeId: string): boolean;
  /** The time that has come for certain, where anybody knows. */
  nowMs(): number | undefined;
}

export type RetentionStep =
  /** What was trimmed is removed from the store, as far as one turn goes: what the partition holds is not known before. */
  | { readonly need: 'cleaned' }
  /** Sessions between this node and these. */
  | { readonly need: 'level'; readonly nodes: readonly string[] }
  /** To be counted. */
  | { readonly need: 'tombstones' }
  /** On all replicas, flushed on a majority, and by options that are still in force. */
  | { readonly need: 'trim'; readonly counter: number }
  | { readonly need: 'nothing' };

/** Of one partition in one turn, so that none keeps the others waiting for long. */
const PAGES_MAX = 100;

/** If more has arrived during one trim, the next pass counts it. */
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
      return this.#page.isWhole && this.#countNewTombstones() ? this.#trim() : NOTHING;
    // As if nothing were deleted: where nothing goes by that, nobody needs to be asked.
    if (this.#oldest() === undefined) return NOTHING;
    const { primaries, self } = this.#ports;
    const nodes = syncedWith(primaries, self, (nodeId) => this.#ports.isInSync(nodeId));
    return nodes === undefined ? NOTHING : { need: 'level', nodes };
  }

  /** Whether everything is here that each of the nodes held when its session began. */
  synced(isWhole: boolean): RetentionStep {
    return isWhole ? { need: 'tombstones' } : NOTHING;
  }

  counted(tombstones: NonNullable<HeldTotals['tombstones']>): RetentionStep {
    this.#tombstones = tombstones;
    this.#countedTo = this.#ports.store.head(this.#ports.partition);
    return this.#trim();
  }

  trimmed(): RetentionStep {
    return { need: 'cleaned' };
  }

  /** Tombstones that arrived during a trim would pass for live records, and push those out. False if it gives up. */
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
