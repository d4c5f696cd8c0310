/**
 * A replica of a serial partition's register, as a Paxos acceptor. It checks the ballot as it queues the write of a
 * state, and reports its states only once that write has ended. So a later ballot either makes it refuse a state, or
 * finds that state, with any storage engine.
 *
 * If its acceptance completes a majority, the batch is decided, and its records are stored in the same write.
 */
import {
  compareVersions,
  frameCounter,
  frameIsTombstone,
  keyRangeOf,
  keyText,
  MendlogError,
  type PackedGroup,
  placedAs,
  putKey,
  readFrame,
  toMendlogError,
  type Version,
} from '@mendlog/core';
import { runsOfBatchState } from '@mendlog/core/extensions';
import { InFlight } from '../../common/in-flight.ts';
import { replaced } from '../../quorum/compare-and-set-register.ts';
import type { Uses } from '../../replica/extension-host.ts';

/** A ballot, and the replica count that its owner assumes. */
interface Claim {
  readonly ballot: Version;
  readonly replicas: number;
}

export interface Offer extends Claim {
  /** The record of the state, in the register's companion. */
  readonly state: PackedGroup;
}

/** `published` means that the batch's records are stored too. A replica that abstains has stored nothing. */
export type Vote = 'accepted' | 'published' | 'replaced' | 'abstained';

/** What a replica holds of a register. It accepts no state of a lower ballot afterwards. */
export interface Promised {
  /** The record of the highest state. */
  readonly frame?: Uint8Array | undefined;
  readonly trimmedTo: number;
}

const PAGE_KEYS = 16;

export class Acceptor {
  readonly #parts: Uses<'store' | 'catalog' | 'recovery'>;
  readonly #accepting = new InFlight();
  /** How many writes have failed that a restart may still bring back, as it can until the next write. */
  #inDoubt = 0;

  constructor(parts: Uses<'store' | 'catalog' | 'recovery'>) {
    this.#parts = parts;
  }

  /** Accepts states from a peer. If that has accepted them first, its store and this one are a majority. */
  async acceptFrom(offers: readonly Offer[], first?: { node: string; storeId: string }): Promise<Vote[]> {
    // @mutation lost-owner-counts
    const end = first && this.#parts.recovery.countOn(first.node, first.storeId);
    try {
      return await this.accept(offers, end !== undefined);
    } finally {
      end?.();
    }
  }

  /** Stores the states whose ballots are current, in one write. Rejects like Store.apply(). */
  accept(offers: readonly Offer[], isMajority: boolean): Promise<Vote[]> {
    return this.#accepting.track(this.#accept(offers, isMajority));
  }

  /** Rejects unless this replica has the ballot, and with `details.isCorrupt` if it cannot read its highest state. */
  async promise(home: string, claim: Claim): Promise<Promised> {
    const { store, catalog, recovery } = this.#parts;
    if (this.#compareBallot(home, claim.ballot) !== 0) await catalog.writes.settled();
    const order = this.#compareBallot(home, claim.ballot);
    if (order > 0) throw replaced();
    // @mutation promise-without-ballot
    if (order !== 0) throw new MendlogError('NO_VOTE', 'this replica does not have the ballot');
    // @mutation promise-before-flush
    await this.#accepting.settled();
    const inDoubt = this.#inDoubt;
    if (inDoubt > 0) await store.apply([], []);
    if (inDoubt === this.#inDoubt) this.#inDoubt = 0;
    recovery.expectInSync(home, claim.replicas);
    return { frame: this.#highestState(home), trimmedTo: store.trimmedTo(home) };
  }

  async #accept(offers: readonly Offer[], isMajority: boolean): Promise<Vote[]> {
    const votes = offers.map((offer) => this.#voteOn(offer, isMajority));
    const groups = offers.flatMap(({ state }, i) => {
      if (votes[i] === 'published') return [state, ...runsOfBatchState(readFrame(state.bytes).value)];
      return votes[i] === 'accepted' ? [state] : [];
    });
    if (groups.length === 0) return votes;
    try {
      const { trimmed, fenced, purged } = await this.#parts.catalog.writes.apply(groups, []);
      const passed = new Set([...trimmed, ...fenced, ...purged].map(({ partition }) => partition));
      if (passed.size === 0) return votes;
      return offers.map(({ state: { partition: home } }, i) => {
        // The next ballot starts above the watermark.
        if (passed.has(home)) return 'replaced';
        return votes[i] === 'published' && passed.has(placedAs(home)) ? 'accepted' : (votes[i] as Vote);
      });
    } catch (thrown) {
      if (toMendlogError(thrown).code === 'WRITE_TIMEOUT') this.#inDoubt++;
      throw thrown;
    }
  }

  #voteOn({ state, ballot, replicas }: Offer, isMajority: boolean): Vote {
    const [{ store, catalog, recovery }, home] = [this.#parts, state.partition];
    // A new store may have lost a later ballot.
    // @mutation recovering-replica-accepts
    if (!recovery.isInSyncHere(home, replicas)) return 'abstained';
    const order = this.#compareBallot(home, ballot);
    if (Number.isNaN(order)) return 'abstained';
    // @mutation replica-ignores-ballot
    if (order > 0) return 'replaced';
    // A fence must not keep out the state while the records get in.
    const isAboveFence = frameCounter(state.bytes) > store.head(home) && !catalog.writes.isFencing(home);
    return isMajority && isAboveFence ? 'published' : 'accepted';
  }

  /** Positive if a later ballot or a removal has ended this one here, zero if it is the latest, and NaN if unreadable. */
  #compareBallot(home: string, ballot: Version): number {
    const { store } = this.#parts;
    if (ballot.counter <= store.trimmedTo(home)) return 1;
    const [held] = store.keyStates(home, [putKey(placedAs(home))]);
    if (typeof held === 'object') return compareVersions(held.version, ballot);
    return held === 'absent' ? -1 : Number.NaN;
  }

  /** A deleted state is below one that a majority has, so nothing after it matters. */
  #highestState(home: string): Uint8Array | undefined {
    const { store } = this.#parts;
    for (let after: string | undefined; ;) {
      const keys = store.listKeys(
        home,
        keyRangeOf({ prefix: `${placedAs(home)}/`, after, limit: PAGE_KEYS }),
      );
      const key = keys[store.keyStates(home, keys).findIndex((state) => state !== 'absent')];
      if (key !== undefined) {
        const [frame] = store.readKeys(home, [key], Number.POSITIVE_INFINITY);
        if (frame !== undefined) return frameIsTombstone(frame) ? undefined : frame;
        throw new MendlogError('NO_VOTE', 'the highest state is corrupt', { details: { isCorrupt: true } });
      }
      const last = keys[PAGE_KEYS - 1];
      if (last === undefined) return undefined;
      after = keyText(last.subarray(1));
    }
  }
}
