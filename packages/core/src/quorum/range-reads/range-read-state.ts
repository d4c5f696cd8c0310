/** The state of one range read: its phase, its candidate replicas and its next request. */

import { LIMITS } from '../../common/limits.ts';
import { type ErrorShape, MendlogError } from '../../errors/mendlog-error.ts';
import type { Listing, VersionRange } from '../../protocol/listing.ts';
import { laterVersion, ORIGIN_LOWEST } from '../../record/versions-and-ids.ts';
import type { Caller } from '../caller.ts';
import type { Level } from '../consistency-levels.ts';
import type { ReadRepairMode } from '../key-reads/key-read-request.ts';
import { ReplicaSelection } from '../replicas-to-read.ts';
import type { ListedRanges } from './listed-ranges.ts';
import type { RangePage, RangeRequest, RangeResponse } from './range-messages.ts';
import type { RangeReadPorts } from './range-read-ports.ts';
import { type RangeOutcome, RangeTask } from './range-task.ts';
import { provenRange } from './serve-range-request.ts';

/** The states of a range read, which read-and-repair-ranges.ts describes. */
export type Phase = 'page' | 'digests' | 'listings' | 'frames' | 'keys' | 'repair';

export type RangeReadResult =
  | { readonly ok: true; readonly outcomes: readonly RangeOutcome[] }
  | { readonly ok: false; readonly error: ErrorShape };

export interface AdmittedRead {
  readonly id: number;
  readonly partition: string;
  readonly ranges: readonly VersionRange[];
  readonly replicas: readonly string[];
  readonly level: Level;
  readonly needed: number;
  readonly repair: ReadRepairMode;
  readonly caller: Caller;
  readonly end: (result: RangeReadResult) => void;
}

/** A request to a replica. `question` is undefined for a read repair. */
interface RangeQuery {
  readonly node: string;
  readonly question: RangeRequest | undefined;
}

export class RangeRead extends ReplicaSelection<RangeQuery, RangeResponse> {
  readonly admitted: AdmittedRead;
  readonly id: number;
  readonly partition: string;
  readonly level: Level;
  readonly repair: ReadRepairMode;
  readonly caller: Caller;
  readonly end: (result: RangeReadResult) => void;
  phase: Phase = 'page';
  round: ListedRanges | undefined;
  isOver = false;
  /** Roughly how long the current phase has taken. */
  waitedMs = 0;
  readonly #ports: RangeReadPorts;
  readonly #tasks: readonly RangeTask[];
  #page: { readonly node: string; readonly pages: readonly RangePage[] } | undefined;
  /** The replicas that take part in the listing rounds. */
  #chosen: readonly string[] = [];

  constructor(ports: RangeReadPorts, admitted: AdmittedRead) {
    const { id, partition, ranges, replicas, level, needed, repair, caller, end } = admitted;
    super(replicas, needed);
    this.admitted = admitted;
    this.id = id;
    this.partition = partition;
    this.level = level;
    this.repair = repair;
    this.caller = caller;
    this.end = end;
    this.#ports = ports;
    this.#tasks = ranges.map((range) => new RangeTask(range));
  }

  /** Ranges that have no outcome yet. */
  get open(): RangeTask[] {
    return this.#tasks.filter(({ outcome }) => outcome === undefined);
  }

  get outcomes(): RangeOutcome[] {
    return this.#tasks.map(({ outcome }) => outcome).filter((outcome) => outcome !== undefined);
  }

  /** Whether the read has used this node or is waiting for it. */
  concerns(node: string): boolean {
    const isQueried = [...this.waiting.values()].some((ask) => ask.node === node);
    return isQueried || this.responses.has(node) || this.#page?.node === node || this.#chosen.includes(node);
  }

  /**
   * Whether a fetch or repair should be given up because its replica is overdue or impaired. That replica becomes
   * `passedOver`. Always false in the other phases, where an additional replica can be queried instead.
   */
  isStuck(): boolean {
    if (this.phase !== 'frames' && this.phase !== 'repair') return false;
    const isNodeInSync = (node: string) => this.#ports.isInSyncOn(this.partition, node);
    return this.takeStuck(this.#ports, isNodeInSync, () => this.waitedMs) !== undefined;
  }

  /** The replicas that can still be queried in this phase. */
  usable(): string[] {
    const isNodeInSync = (node: string) => this.#ports.isInSyncOn(this.partition, node);
    return this.candidates(this.#ports, isNodeInSync)
      .filter((node) => this.#mayRespond(node))
      .filter((node) => this.phase !== 'digests' || this.#page?.node !== node);
  }

  pagesRequest(): RangeRequest {
    return { ask: 'pages', partition: this.partition, ranges: this.open.map(({ range }) => range) };
  }

  /**
   * Remembers one replica's pages, and builds the request for other replicas' digests of the same records. Each range
   * is cut to the part that its page covers completely, above the trim watermark of the replica that sent it.
   */
  digestsRequest(node: string, pages: readonly RangePage[]): RangeRequest {
    this.#page = { node, pages };
    const { open } = this;
    const ranges = pages.map((page, i) => {
      const { from, to, limit } = provenRange((open[i] as RangeTask).range, page);
      const trimmedTo = Math.min(page.digest.trimmedTo + 1, Number.MAX_SAFE_INTEGER);
      return { from: laterVersion(from, { counter: trimmedTo, origin: ORIGIN_LOWEST }), to, limit };
    });
    return { ask: 'digests', partition: this.partition, ranges };
  }

  /** Accepts the first replica's page as the outcome of each range for which the other replicas' digests match. */
  compareDigests(): void {
    const { node = '', pages = [] } = this.#page ?? {};
    const { open } = this;
    const others = [...this.responses.values()].filter((one) => one.ask === 'digests');
    for (const [i, page] of pages.entries()) {
      const digests = others.map((one) => one.digests[i]).filter((digest) => digest !== undefined);
      open[i]?.settle(page, digests);
    }
    this.#chosen = [node, ...this.responses.keys()];
  }

  /** Picks replicas to list the open ranges, preferring earlier choices. Throws if too few remain. */
  listers(): string[] {
    const usable = this.usable();
    if (usable.length < this.needed) throw this.tooFewLeft();
    const isChosen = (node: string) => this.#chosen.includes(node) && node !== this.passedOver;
    return [...usable.filter(isChosen), ...usable.filter((node) => !isChosen(node))].slice(0, this.needed);
  }

  listingsRequest(): RangeRequest {
    const { open, partition } = this;
    const request = {
      ask: 'listings',
      partition,
      ranges: open.map((task) => task.limitForMerging()),
    } as const;
    return open[0]?.isContended ? { ...request, withFrames: true } : request;
  }

  /** Returns the received listings by replica, and prefers those replicas for later listing rounds. */
  takeListings(): Map<string, readonly Listing[]> {
    const listings = new Map<string, readonly Listing[]>();
    for (const [node, one] of this.responses) if (one.ask === 'listings') listings.set(node, one.listings);
    this.#chosen = [...listings.keys()];
    return listings;
  }

  /** Throws TOO_LARGE if the results so far exceed the message limit. A record counts once per range. */
  checkBytes(): void {
    let bytes = 0;
    for (const { frames } of this.outcomes) for (const { length } of frames) bytes += length;
    if (bytes > LIMITS.messageBytesMax)
      throw new MendlogError('TOO_LARGE', 'the result exceeds the size limit; read fewer records at once');
  }

  /** Discards the read's results so that it can start over, and excludes the node `without`. */
  restart(without: string): void {
    this.excluded.set(without, 'failed');
    for (const task of this.#tasks) task.outcome = undefined;
    this.#page = undefined;
    this.#chosen = [];
    this.round = undefined;
  }

  tooFewLeft(): MendlogError {
    return this.tooFew(this.#ports, (node) => this.#mayRespond(node));
  }

  /**
   * Whether a node is worth querying. This node is not while it is recovering. A peer always is, because it rejects the
   * request itself if it is recovering.
   */
  #mayRespond(node: string): boolean {
    return node !== this.#ports.self || this.#ports.isInSyncOn(this.partition, node);
  }
}
