/** Persists this node's epoch, and its Paxos acceptor state for the next one. Writes are serialized. */

import type { MembershipNote, NodeNotes } from '@mendlog/core';
import { MendlogError, type Version } from '@mendlog/core';
import {
  afterBallot,
  type EpochBallots,
  highestBallots,
  type Membership,
  needsLeavingVoters,
} from '@mendlog/core/cluster';
import type { MembershipView } from '../../peers/membership-view.js';
import type { BallotResponse } from '../../protocol/membership-messages.js';

interface MembershipLedgerOptions {
  readonly view: MembershipView;
  readonly notes: NodeNotes;
  readonly isInSync: () => boolean;
  /** Resolves when the writes that were admitted so far have ended. */
  readonly drained: () => Promise<unknown>;
}

export class MembershipLedger {
  readonly #options: MembershipLedgerOptions;
  /** What is flushed. */
  #note: MembershipNote;
  #hasNewAddress = false;
  #last: Promise<unknown> = Promise.resolve();

  constructor(options: MembershipLedgerOptions) {
    this.#options = options;
    this.#note = options.notes.membership?.() ?? {};
    options.view.onAddress(() => {
      this.#hasNewAddress = true;
    });
  }

  /** The acceptor state for the epoch after the current one. */
  get ballots(): EpochBallots {
    return this.#ofNextEpoch(this.#note);
  }

  /** See MembershipNote. */
  get sweptTo(): number {
    return this.#note.sweptTo ?? 0;
  }

  putSweptTo(sweptTo: number): Promise<void> {
    return this.#serialized(() => this.#write({ sweptTo }));
  }

  /**
   * Resolves when the current epoch is flushed. A removal is not, if the remaining members may need this node's vote:
   * they can lose the outcome in a crash, and a node that knows of its removal does not start.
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

  /** Once this resolves, the store has all that it will ever acknowledge in earlier epochs, even after a crash. */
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

  /** For a new store on a peer. Runs after the requests that arrived earlier; undefined if nothing was promised. */
  shared(): Promise<EpochBallots | undefined> {
    return this.#serialized(async () => (this.#note.promised === undefined ? undefined : this.ballots));
  }

  /** This store's predecessor may have promised and accepted whatever a peer has. */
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
    if (notes.putMembership === undefined)
      throw new MendlogError('BAD_CONFIG', 'this node has no place to store the members of its cluster');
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
