/**
 * Advances a move (a membership change) from phase to phase. The first live node among the old members acts as the
 * driver, so a move outlives any node and the command that began it. Two drivers are harmless, because each epoch is
 * chosen by Paxos.
 */

import { advanced, type Membership, type Move, requiredFor, reverted } from '@mendlog/core/cluster';
import type { Clocks } from '../../peers/clock-skew.ts';
import type { CommonParts } from '../../peers/common-parts.ts';
import type { MemberReport } from '../../protocol/membership-messages.ts';
import type { EpochProposer } from './epoch-proposer.ts';
import type { StoredMembership } from './stored-membership.ts';

interface MoveDriverOptions extends CommonParts<'runtime' | 'log' | 'peers' | 'view'> {
  readonly clocks: Pick<Clocks, 'stampMs'>;
  readonly storedMembership: StoredMembership;
  readonly proposer: EpochProposer;
  readonly isNodeInSync: (nodeId: string) => boolean;
  /** The reports of the nodes that respond. */
  readonly reportsOf: (nodeIds: readonly string[]) => Promise<Map<string, MemberReport>>;
}

/** How long a proposer has to finish its Paxos round before a node that accepted the value finishes it instead. */
const ABANDONED_MS = 2500;
/**
 * How long a required node may be failing before a move falls back to the old quorums. A move must not stall after the
 * learning phase, because joint quorums tolerate fewer failures and partition changes are blocked.
 */
const STALLED_MS = 1000;

export class MoveDriver {
  readonly #options: MoveDriverOptions;
  #undecidedSinceMs: number | undefined;
  #stalledSinceMs: number | undefined;
  #warnedEpoch = 0;

  constructor(options: MoveDriverOptions) {
    this.#options = options;
    options.view.onChange(() => {
      this.#undecidedSinceMs = undefined;
      this.#stalledSinceMs = undefined;
    });
  }

  async step(): Promise<void> {
    const { runtime, view, peers, storedMembership, proposer, isNodeInSync } = this.#options;
    const { current } = view;
    if (!peers.voters.includes(peers.self) || !isNodeInSync(peers.self)) return;
    if (storedMembership.ballots.accepted !== undefined) {
      this.#undecidedSinceMs ??= runtime.now() + runtime.random() * ABANDONED_MS;
      if (runtime.now() >= this.#undecidedSinceMs + ABANDONED_MS) {
        this.#undecidedSinceMs = undefined;
        await proposer.propose(current.epoch, undefined);
        return;
      }
    }
    const leader = peers.voters.find((nodeId) => peers.isAlive(nodeId) && isNodeInSync(nodeId));
    if (current.move === undefined || leader !== peers.self) return;
    const next = await this.#next(current, current.move);
    if (next !== undefined && view.epoch === current.epoch) await proposer.propose(current.epoch, next);
  }

  async #next(current: Membership, move: Move): Promise<Membership | undefined> {
    const { runtime, clocks, reportsOf, log } = this.#options;
    const required = requiredFor(current);
    const askedMs = runtime.now();
    const reports = await reportsOf(required);
    const failed = required.filter((nodeId) => {
      const report = reports.get(nodeId);
      return report === undefined || (report.facts.obstacle ?? report.error) !== undefined;
    });
    if (failed.length === 0) {
      this.#stalledSinceMs = undefined;
      if (!areReady(move, [...reports.values()])) return undefined;
      const next = advanced(current, move);
      return next.move === undefined ? { ...next, committedMs: Math.ceil(clocks.stampMs()) } : next;
    }
    this.#stalledSinceMs ??= askedMs;
    if (move.phase === 'learning' || runtime.now() < this.#stalledSinceMs + STALLED_MS) return undefined;
    if (this.#warnedEpoch !== current.epoch)
      log.warn('a membership change returns to the old quorums until all nodes are back', { failed });
    this.#warnedEpoch = current.epoch;
    return reverted(current, move);
  }
}

/**
 * Whether all nodes are ready for the next phase. The settling phase also requires identical catalogs. Catalogs do not
 * change in the joint phase that follows, so every coordinator then computes the same replica sets.
 */
function areReady({ phase }: Move, reports: readonly MemberReport[]): boolean {
  const catalogs = new Set(reports.map(({ catalog }) => catalog.join()));
  return reports.every(({ isReady }) => isReady) && (phase !== 'settling' || catalogs.size === 1);
}
