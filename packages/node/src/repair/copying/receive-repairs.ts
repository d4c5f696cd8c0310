/**
 * The receiving end of healing. Whichever node drives the copying, and for whatever reason, each page passes here:
 *
 *   reserve its counters --> leave out what has arrived meanwhile --> copy --> store in slices --> release
 *
 * A reservation is a short-lived lock on a range of counters (core's range-reservations.ts). Reservations ensure that a
 * missing record normally travels only once, and that the rate limit holds for all senders together.
 */
import { type ApplyResult, MendlogError, type PackedGroup, type Store } from '@mendlog/core';
import {
  bytesOfGroups,
  counterSpan,
  firstPage,
  type HealingRate,
  hintedVersions,
  missingVersions,
  packFrames,
  partitionFrames,
  RangeReservations,
  type ReservedRanges,
} from '@mendlog/core/repair';
import type { CommonParts } from '../../peers/common-parts.ts';
import type { MembershipView } from '../../peers/membership-view.ts';
import type { Offer, OfferResponse } from '../../protocol/peer-calls/repair-calls.ts';
import type { HealingPacer } from './healing-pacer.ts';

interface IntakeOptions extends CommonParts<'runtime' | 'store'> {
  readonly view: Pick<MembershipView, 'epoch' | 'expect'>;
  readonly rate: HealingRate;
  readonly pacer: HealingPacer;
  readonly isClosed: () => boolean;
}

/** A reservation of this node, for records that it fetches. */
export interface LocalReservation extends Disposable {
  narrow(ranges: ReservedRanges): void;
  release(): void;
  /**
   * Returns how long to wait before reserving again, so that a slow source cannot keep out a faster one that is waiting.
   */
  backoffMs(): number;
}

interface StoreOptions {
  readonly source?: Parameters<Store['apply']>[2];
  readonly isUrgent?: boolean | undefined;
  /** Whether the groups are storage blocks sent as they are on disk, which must not be split into slices. */
  readonly isShipment?: boolean;
}

const RETRY_MS = 50;
/** The longest single wait for the rate limit, so that a new limit or a shutdown takes effect soon. */
const WAIT_MS_MAX = 250;
const BACKOFF_MS_MAX = 1000;
const RESERVATIONS_MAX = 1024;
/** The most concurrent reservations under a rate limit. It is low because a page is charged only after it has arrived. */
const LIMITED_RESERVATIONS_MAX = 4;

export class Intake {
  readonly rate: HealingRate;
  readonly pacer: HealingPacer;
  receivedBytes = 0;
  readonly #options: IntakeOptions;
  readonly #reservations = new RangeReservations();
  #localReservations = 0;

  constructor(options: IntakeOptions) {
    this.#options = options;
    this.rate = options.rate;
    this.pacer = options.pacer;
  }

  /** Throws CLOSED if the node is shutting down. Long-running copying calls this so that it does not delay the shutdown. */
  checkOpen(): void {
    if (this.#options.isClosed()) throw new MendlogError('CLOSED', 'the node is closing');
  }

  /**
   * Reserves counter ranges for a page that this node will fetch, waiting for overlapping reservations and for the rate limit.
   * Rejects with CLOSED, or the signal's reason.
   */
  async reserve(ranges: ReservedRanges, signal?: AbortSignal): Promise<LocalReservation> {
    const { runtime } = this.#options;
    const id = String(this.#localReservations++);
    for (;;) {
      this.checkOpen();
      signal?.throwIfAborted();
      const waitMs = this.#take(id, ranges);
      if (waitMs === 0) break;
      await runtime.pause(waitMs);
    }
    const takenMs = runtime.now();
    return {
      narrow: (rest) => this.#reservations.narrow(id, rest),
      release: () => this.release(id),
      [Symbol.dispose]: () => this.release(id),
      backoffMs: () =>
        this.#reservations.isContended(id) ? Math.min(BACKOFF_MS_MAX, runtime.now() - takenMs) : 0,
    };
  }

  /** Handles a peer's offer of records: reserves those that this replica lacks, and responds with those that it holds. */
  offered({ claim: reservation, abandoned, groups }: Offer): OfferResponse {
    for (const id of abandoned) this.release(id);
    const found = groups.map(({ partition, versions: packed }) => {
      const versions = hintedVersions(packed);
      return { partition, versions, missing: missingVersions(this.#options.store, partition, versions) };
    });
    const ranges = new Map(
      found
        .filter(({ missing }) => missing.length > 0)
        .map(({ partition, missing }) => [partition, counterSpan(missing)]),
    );
    const waitMs = ranges.size === 0 ? 0 : this.#take(reservation, ranges);
    const held = found.flatMap(({ versions, missing }) => {
      let next = 0;
      return versions.map((version) => {
        if (version !== missing[next]) return 1;
        next++;
        return 0;
      });
    });
    return { waitMs, bytesMax: this.rate.pageBytesMax, held: new Uint8Array(held.includes(1) ? held : []) };
  }

  release(reservation: string | undefined): void {
    if (reservation !== undefined) this.#reservations.release(reservation);
  }

  /**
   * Stores a page like Store.apply(), but in slices that yield to client requests, and so not atomically. Rejects with
   * FENCED if the membership epoch ends between two slices.
   */
  async store(
    groups: readonly PackedGroup[],
    { source, isUrgent, isShipment }: StoreOptions,
  ): Promise<ApplyResult> {
    const { runtime, store, view } = this.#options;
    const { epoch } = view;
    const slices = this.pacer.begin(isUrgent);
    const bytes = bytesOfGroups(groups);
    this.receivedBytes += bytes;
    this.rate.received(bytes, runtime.now());
    if (bytes < slices.bytesMax()) return await store.apply(groups, [], source);
    const results: ApplyResult[] = [];
    for (const slice of isShipment ? groups.map((group) => [group]) : sliced(groups, slices.bytesMax)) {
      view.expect(epoch);
      results.push(await store.apply(slice, [], source));
      await slices.did(bytesOfGroups(slice));
    }
    return {
      added: results.reduce((sum, { added }) => sum + added, 0),
      trimmed: results.flatMap(({ trimmed }) => trimmed),
      fenced: results.flatMap(({ fenced }) => fenced),
      purged: results.flatMap(({ purged }) => purged),
    };
  }

  /** Tries to take a reservation. Returns 0 if it is granted, and otherwise the milliseconds to wait before trying again. */
  #take(id: string, ranges: ReservedRanges): number {
    const nowMs = this.#options.runtime.now();
    const waitMs = this.rate.waitMs(nowMs);
    if (waitMs > 0) return Math.min(WAIT_MS_MAX, waitMs);
    const reservationsMax = this.rate.bytesPerSecondMax === 0 ? RESERVATIONS_MAX : LIMITED_RESERVATIONS_MAX;
    return this.#reservations.take(id, ranges, { nowMs, reservationsMax }) ? 0 : RETRY_MS;
  }
}

function* sliced(groups: readonly PackedGroup[], bytesMax: () => number): Generator<PackedGroup[]> {
  for (const rest = partitionFrames(groups); rest.length > 0;)
    yield packFrames(rest.splice(0, firstPage(rest, bytesMax()).length));
}
