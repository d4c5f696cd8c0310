/**
 * The receiving end of healing. Whichever node drives a transfer, and for whatever reason, each page passes here:
 *
 *   claim its counters --> leave out what has arrived meanwhile --> transfer --> store in slices --> release
 *
 * So a missing record travels once, and the rate limit holds for all senders together.
 */
import { type ApplyResult, MendlogError, type PackedGroup, type Store } from '@mendlog/core';
import {
  bytesOfGroups,
  type ClaimedRanges,
  counterSpan,
  firstPage,
  type HealingRate,
  hintedVersions,
  missingVersions,
  packFrames,
  partitionFrames,
  RangeClaims,
} from '@mendlog/core/repair';
import type { Runtime } from '@mendlog/transport/runtime';
import type { MembershipView } from '../../peers/membership-view.js';
import type { Offer, OfferResponse } from '../../protocol/peer-calls/repair-calls.js';
import type { HealingPacer } from './healing-pacer.js';

interface IntakeOptions {
  readonly runtime: Runtime;
  readonly store: Store;
  readonly view: Pick<MembershipView, 'epoch' | 'expect'>;
  readonly rate: HealingRate;
  readonly pacer: HealingPacer;
  readonly isClosed: () => boolean;
}

/** A claim of this node, for records that it fetches. */
export interface LocalClaim {
  narrow(ranges: ClaimedRanges): void;
  release(): void;
  /** How long to stay away after this page, so that a slow source cannot keep out a faster one that is waiting. */
  backoffMs(): number;
}

interface StoreOptions {
  readonly source?: Parameters<Store['apply']>[2];
  readonly isUrgent?: boolean | undefined;
  /** The groups are shipped blocks, which must stay whole. */
  readonly isShipment?: boolean;
}

const RETRY_MS = 50;
/** Long waits are cut up, so that a new limit or a shutdown takes effect. */
const WAIT_MS_MAX = 250;
const BACKOFF_MS_MAX = 1000;
const CLAIMS_MAX = 1024;
/** Pages in flight are not paid for yet. */
const LIMITED_CLAIMS_MAX = 4;

export class Intake {
  readonly rate: HealingRate;
  readonly pacer: HealingPacer;
  readonly #options: IntakeOptions;
  readonly #claims = new RangeClaims();
  #localClaims = 0;

  constructor(options: IntakeOptions) {
    this.#options = options;
    this.rate = options.rate;
    this.pacer = options.pacer;
  }

  /** Throws CLOSED, so that long transfers do not delay shutdown. */
  checkOpen(): void {
    if (this.#options.isClosed()) throw new MendlogError('CLOSED', 'the node is closing');
  }

  /** Waits for overlapping pages and for the rate limit. Rejects with CLOSED, or the signal's reason. */
  async claim(ranges: ClaimedRanges, signal?: AbortSignal): Promise<LocalClaim> {
    const { runtime } = this.#options;
    const id = String(this.#localClaims++);
    for (;;) {
      this.checkOpen();
      signal?.throwIfAborted();
      const waitMs = this.#take(id, ranges);
      if (waitMs === 0) break;
      await runtime.pause(waitMs);
    }
    const takenMs = runtime.now();
    return {
      narrow: (rest) => this.#claims.narrow(id, rest),
      release: () => this.release(id),
      backoffMs: () => (this.#claims.isContended(id) ? Math.min(BACKOFF_MS_MAX, runtime.now() - takenMs) : 0),
    };
  }

  /** Claims the missing ones of the records that a peer offers. */
  offered({ claim, abandoned, groups }: Offer): OfferResponse {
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
    const waitMs = ranges.size === 0 ? 0 : this.#take(claim, ranges);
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

  release(claim: string | undefined): void {
    if (claim !== undefined) this.#claims.release(claim);
  }

  /** Like Store.apply(), but not atomic. Rejects with FENCED if the epoch ends between two slices. */
  async store(
    groups: readonly PackedGroup[],
    { source, isUrgent, isShipment }: StoreOptions,
  ): Promise<ApplyResult> {
    const { runtime, store, view } = this.#options;
    const { epoch } = view;
    const slices = this.pacer.begin(isUrgent);
    const bytes = bytesOfGroups(groups);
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

  /** Returns 0 if the claim is granted, and otherwise when to try again. */
  #take(id: string, ranges: ClaimedRanges): number {
    const nowMs = this.#options.runtime.now();
    const waitMs = this.rate.waitMs(nowMs);
    if (waitMs > 0) return Math.min(WAIT_MS_MAX, waitMs);
    const claimsMax = this.rate.bytesPerSecondMax === 0 ? CLAIMS_MAX : LIMITED_CLAIMS_MAX;
    return this.#claims.take(id, ranges, { nowMs, claimsMax }) ? 0 : RETRY_MS;
  }
}

function* sliced(groups: readonly PackedGroup[], bytesMax: () => number): Generator<PackedGroup[]> {
  for (const rest = partitionFrames(groups); rest.length > 0; )
    yield packFrames(rest.splice(0, firstPage(rest, bytesMax()).length));
}
