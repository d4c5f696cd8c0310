/** Persists this node's epoch, and its Paxos acceptor state for the next one. Writes are serialized. */

import { type MembershipNote, MendlogError, type NodeNotes, type Version } from '@mendlog/core';
import {
  afterBallot,
  type EpochBallots,
  highestBallots,
  type Membership,
  needsLeavingVoters,
} from '@mendlog/core/cluster';
import type { MembershipView } from '../../peers/membership-view.ts';
import type { BallotResponse } from '../../protocol/membership-messages.ts';

interface StoredMembershipOptions {
  readonly view: MembershipView;
  readonly notes: Required<NodeNotes>;
  readonly isInSync: () => boolean;
  /** Resolves when the writes that were admitted so far have ended. */
  readonly drained: () => Promise<unknown>;
}

export class StoredMembership {
  readonly #options: StoredMembershipOptions;
  /** The membership state as last flushed to disk. */
  #note: MembershipNote;
  #hasNewAddress = false;
  #last: Promise<unknown> = Promise.resolve();

  constructor(options: StoredMembershipOptions) {
    this.#options = options;
    this.#note = options.notes.membership() ?? {};
    options.view.onAddress(() => {
      this.#hasNewAddress = true;
    });
  }

  /** The acceptor state for the epoch after the current one. */
  get ballots(): EpochBallots {
    return this.#ofNextEpoch(this.#note);
  }

  /** The epoch for which this node last discarded the partitions that are placed on other nodes. */
  get sweptTo(): number {
    return this.#note.sweptTo ?? 0;
  }

  putSweptTo(sweptTo: number): Promise<void> {
    return this.#serialized(() => this.#write({ sweptTo }));
  }

  /**
   * Writes the current epoch to disk. An epoch that removes this node is not written if the remaining members may need
   * this node's vote: they can lose the outcome in a crash, and a node that knows of its removal does not start.
   */
  flush(): Promise<void> {
    return this.#serialized(async () => {
      const { epoch, standing, current } = this.#options.view;
      const { membership: stored } = this.#note;
      // @mutation removed-voter-stays-away
      if (standing === 'removed' && stored !== undefined && needsLeavingVoters(stored, current)) return;
      if (epoch > (this.#note.membership?.epoch ?? 0) || this.#hasNewAddress) await this.#write({});
    });
  }

  /**
   * Flushes the current epoch and waits for the writes already admitted. Afterwards, the store holds every write that
   * it will ever acknowledge in earlier epochs, even after a crash.
   */
  async barrier(): Promise<void> {
    // @mutation copy-before-drain
    await Promise.all([this.flush(), this.#options.drained()]);
  }

  /** Handles a prepare request, or an accept request if it has a value. Rejects with FENCED or NO_VOTE. */
  respond(epoch: number, ballot: Version, value: Membership | undefined): Promise<BallotResponse> {
    return this.#serialized(async () => {
      const { view, isInSync } = this.#options;
      view.expect(epoch);
      if (!isInSync())
        throw new MendlogError('NO_VOTE', 'a recovering node cannot take part in membership changes');
      const ballots = afterBallot(this.ballots, ballot, value);
      if (ballots === undefined) return { ...this.ballots, isGranted: false };
      await this.#write(ballots);
      return { ...ballots, isGranted: true };
    });
  }

  /**
   * Returns the acceptor state for a peer's new store to inherit, or undefined if nothing was promised. Runs after the
   * requests that arrived earlier.
   */
  shared(): Promise<EpochBallots | undefined> {
    return this.#serialized(async () => (this.#note.promised === undefined ? undefined : this.ballots));
  }

  /**
   * Merges a peer's acceptor state into this node's, because the store that this one replaces may have promised and
   * accepted the same.
   */
  inherit(theirs: EpochBallots): Promise<void> {
    return this.#serialized(() => this.#write(highestBallots([this.ballots, this.#ofNextEpoch(theirs)])));
  }

  async settled(): Promise<void> {
    await this.#last;
  }

  #ofNextEpoch({ promised, accepted }: EpochBallots): EpochBallots {
    return {
      promised,
      accepted: accepted?.value.epoch === this.#options.view.epoch + 1 ? accepted : undefined,
    };
  }

  async #write(fields: MembershipNote): Promise<void> {
    const { view, notes } = this.#options;
    const note: MembershipNote = {
      ...this.#note,
      ...this.ballots,
      ...fields,
      membership: view.epoch === 0 ? undefined : view.current,
      isRemoved: view.standing === 'removed',
      addresses: view.addresses,
    };
    this.#hasNewAddress = false;
    await notes.putMembership(note);
    this.#note = note;
  }

  #serialized<Result>(work: () => Promise<Result>): Promise<Result> {
    const result = this.#last.then(work);
    this.#last = result.catch(() => undefined);
    return result;
  }
}
