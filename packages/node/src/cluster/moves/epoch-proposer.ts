/** Runs one round of Paxos among the old members, to choose the next epoch (version of the cluster's membership). */

import { MendlogError, type Version } from '@mendlog/core';
import { highestBallots, type Membership } from '@mendlog/core/cluster';
import { majorityOf } from '@mendlog/core/quorum';
import type { CommonParts } from '../../peers/common-parts.ts';
import type { BallotResponse } from '../../protocol/membership-messages.ts';
import type { StoredMembership } from './stored-membership.ts';

interface EpochProposerOptions extends CommonParts<'incarnation' | 'peers' | 'view'> {
  readonly storedMembership: StoredMembership;
}

const CALL_OPTIONS = { timeoutMs: 2000 };
const PREPARES_MAX = 2;

export class EpochProposer {
  readonly #options: EpochProposerOptions;
  #counter = 0;
  /**
   * The number of times that a member's store was replaced. The old store's promises are lost, so a replacement
   * invalidates the round in flight.
   */
  #replacements = 0;

  constructor(options: EpochProposerOptions) {
    this.#options = options;
  }

  storeReplaced(): void {
    this.#replacements++;
  }

  /**
   * Chooses and adopts the epoch after `epoch`: one that another proposer has begun, or else `wanted`. Resolves to
   * whether it was `wanted`. Rejects with UNAVAILABLE if nothing was proposed, and with WRITE_TIMEOUT if it may yet be
   * chosen.
   */
  async propose(epoch: number, wanted: Membership | undefined): Promise<boolean> {
    const { view } = this.#options;
    const replacements = this.#replacements;
    const { ballot, promises } = await this.#prepare(epoch);
    if (promises === undefined || replacements !== this.#replacements)
      throw new MendlogError(
        'UNAVAILABLE',
        'no majority of the members has agreed to a change; nothing was changed',
      );
    // @mutation accepted-epoch-ignored
    const value = highestBallots(promises).accepted?.value ?? wanted;
    if (value === undefined) return false;
    if ((await this.#majority(epoch, ballot, value)) === undefined || replacements !== this.#replacements)
      throw new MendlogError(
        'WRITE_TIMEOUT',
        'outcome unknown: some members have accepted the change. It takes effect within seconds or not at all',
      );
    view.adopt(value);
    return value === wanted;
  }

  /**
   * Runs the Paxos prepare phase, and retries with a higher ballot if it fails. Promises outlast their epoch, so a node
   * that has missed some rounds learns the current ballot only from a refusal.
   */
  async #prepare(epoch: number): Promise<{ ballot: Version; promises: BallotResponse[] | undefined }> {
    const { storedMembership, incarnation } = this.#options;
    for (let attempt = 1; ; attempt++) {
      this.#counter = Math.max(this.#counter, storedMembership.ballots.promised?.counter ?? 0) + 1;
      const ballot = { counter: this.#counter, origin: incarnation };
      const promises = await this.#majority(epoch, ballot, undefined);
      if (promises !== undefined || attempt >= PREPARES_MAX) return { ballot, promises };
    }
  }

  /**
   * Sends all voters a prepare request, or an accept request if there is a value. Resolves to the responses once a
   * majority that includes this node has granted it, or to undefined if none does.
   */
  #majority(
    epoch: number,
    ballot: Version,
    value: Membership | undefined,
  ): Promise<BallotResponse[] | undefined> {
    const { view, peers, storedMembership } = this.#options;
    const { voters, self } = peers;
    const granted = new Map<string, BallotResponse>();
    return new Promise((resolve) => {
      const calls = voters.map(async (nodeId) => {
        view.expect(epoch);
        const response = await (nodeId === self
          ? storedMembership.respond(epoch, ballot, value)
          : peers.connectionTo(nodeId).call.peer.ballot.mutate({ ballot, value }, CALL_OPTIONS));
        this.#counter = Math.max(this.#counter, response.promised?.counter ?? 0);
        if (response.isGranted) granted.set(nodeId, response);
        if (granted.has(self) && granted.size >= majorityOf(voters.length)) resolve([...granted.values()]);
      });
      void Promise.allSettled(calls).then(() => resolve(undefined));
    });
  }
}
