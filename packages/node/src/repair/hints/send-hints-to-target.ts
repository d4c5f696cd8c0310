/**
 * Replays one target's hints according to core's plan. Hints that end without being delivered are reported,
 * so that anti-entropy repairs the target. A replay never creates hints.
 *
 *   pending --the target has responded to its records--> deleted as replayed
 *      |------the delivery failed----------------------> pending; retried alone after a backoff, unless the network
 *      |                                                 or load was the cause, which uses up no attempt
 *      '------expired, failed too often, or corrupt----> deleted, and then a repair job is requested
 *
 * A job is also requested after a replay, if this node could not read some records, or the target rejected some as
 * below its fence (the counter up to which it takes no new writes). So is one after redirecting a hint whose target is
 * not a replica any more.
 *
 * Invariant: when a replay deletes a hint, either the target has flushed all of the hint's untrimmed records, or a
 * repair is requested right after the deletion.
 *
 * The deletion comes first, and the request (`requestRepair`) is neither atomic with it nor awaited. If the node crashes
 * in between, or the job cannot be queued, there is neither a hint nor a job. The target then lacks the records until
 * divergence detection, a scheduled comparison or read repair finds the difference. No repair can restore a write at
 * consistency ANY whose only copy was in a discarded hint.
 *
 * Example: C was down while A coordinated versions 10 to 12. When C is back, A reads those records from its own log,
 * sends them, and deletes the hint. If A crashes before the deletion, it sends them again, and C ignores what it
 * already has.
 */

import {
  decodePacked,
  formatVersion,
  MendlogError,
  type StoredHintBatch,
  toMendlogError,
} from '@mendlog/core';
import {
  type HintPolicy,
  hintAfterFailure,
  hintedPartitions,
  hintedRecords,
  hintedVersions,
  planReplay,
} from '@mendlog/core/repair';
import type { CommonParts } from '../../peers/common-parts.ts';
import type { Peers } from '../../peers/peer-heartbeats.ts';
import { recordsIn, TYPICAL_RECORD_BYTES } from '../copying/healing-pacer.ts';
import { isInterruption } from '../copying/interruption.ts';
import type { RecordCopier } from '../copying/record-copier.ts';
import { DueHints } from './due-hints.ts';
import type { HintCounts, HintEnding } from './hint-counts.ts';
import type { HintDelivery } from './hint-delivery.ts';
import { hintPages } from './hint-pages.ts';
import type { HintRedirect } from './hint-redirect.ts';

export interface HintReplayOptions extends CommonParts<'runtime' | 'log' | 'store'> {
  readonly peers: Pick<Peers, 'canStore'>;
  readonly copier: RecordCopier;
  readonly give: HintDelivery;
  /** Redirects hints whose target is no longer a replica. Without it, the replicas never change. */
  readonly redirect?: Pick<HintRedirect, 'isObsolete' | 'deliver'>;
  readonly policy: HintPolicy;
  /** The clock for hint expiry. It must not jump ahead with the wall clock. */
  readonly nowMs: () => number;
  /** Requests a repair for hints that were not fully delivered. Called after the hints have been deleted. */
  readonly requestRepair: (target: string, partitions: readonly string[]) => void;
  /** Called with the target of a discarded hint that is so corrupt that its partitions are unknown. */
  readonly onUnreadable: (target: string) => void;
  /** Called before a hint with corrupt records is deleted. */
  readonly onCorruptRecords?: (hint: StoredHintBatch) => Promise<void>;
}

interface Round {
  readonly target: string;
  /** Whether the replay runs without pausing for client requests. Set when new hints arrive at over half its rate. */
  readonly isUrgent: boolean;
  readonly isOver: () => boolean;
}

const VERSIONS_LOGGED_MAX = 10;

export class HintReplay {
  readonly #options: HintReplayOptions;
  readonly #counts: HintCounts;

  constructor(options: HintReplayOptions, counts: HintCounts) {
    this.#options = options;
    this.#counts = counts;
  }

  /** Runs until no hint is due, the target accepts no more, or `isOver` is true. */
  async run(target: string, isOver: () => boolean): Promise<void> {
    for (let isUrgent = false; !isOver();) {
      const round: Round = { target, isUrgent, isOver };
      const pending = this.#counts.pendingFor(target);
      const due = await this.#collect(round);
      if (due.hints.length === 0 || !(await this.#attempt(round, due))) return;
      const replayed = due.hints.reduce((sum, hint) => sum + hintedRecords(hint), 0);
      isUrgent = pending - this.#counts.pendingFor(target) < replayed / 2;
    }
  }

  /**
   * Reads the oldest due hints and their records, up to one page. Along the way, it discards expired, failed and
   * corrupt hints, and redirects obsolete ones.
   */
  async #collect({ target, isUrgent, isOver }: Round): Promise<DueHints> {
    const { store, peers, policy, nowMs, redirect, copier } = this.#options;
    const all = new DueHints(store, copier.intake.pacer.begin(isUrgent), copier.linkTo(target).pushBytesMax);
    for (const page of hintPages(store, target)) {
      const obsolete = page.filter((hint) => redirect?.isObsolete(hint));
      if (isOver() || (obsolete.length > 0 && !(await this.#redirect(obsolete)))) break;
      const rest = page.filter((hint) => !obsolete.includes(hint));
      const { ended, due } = planReplay(rest, {
        nowMs: nowMs(),
        isTargetAlive: peers.canStore(target),
        policy,
      });
      for (const { hint, as } of ended) await this.#discard(hint, as);
      for (const hint of due) {
        const isRetry = hint.attempts > 0;
        if (isRetry && all.hints.length > 0) return all;
        await all.add(hint);
        if (isRetry || all.isFull) return all;
      }
      if (ended.length + due.length < rest.length) break;
    }
    return all;
  }

  async #discard(hint: StoredHintBatch, as: 'expired' | 'failed' | 'damaged'): Promise<void> {
    if (as === 'damaged') return await this.#endDamaged(hint);
    await this.#end([hint], as, { toRepair: hintedPartitions([hint]) });
  }

  /**
   * Ends hints whose target is no longer a replica: sends the records that they carry to the current replicas, deletes
   * the hints, and reports their partitions for anti-entropy. Resolves to false, keeping the hints, if a delivery
   * fails.
   */
  async #redirect(hints: readonly StoredHintBatch[]): Promise<boolean> {
    const { redirect } = this.#options;
    for (const { payload } of hints)
      if (payload !== undefined && !(await redirect?.deliver(decodePacked(payload)))) return false;
    await this.#end(hints, 'replayed', { toRepair: hintedPartitions(hints) });
    return true;
  }

  async #attempt(
    { target, isUrgent, isOver }: Round,
    { hints, records, unread }: DueHints,
  ): Promise<boolean> {
    const { give, peers, policy, nowMs, runtime, store, log, redirect } = this.#options;
    const checkOpen = (): void => {
      if (isOver()) throw new MendlogError('CLOSED', 'the replay was stopped');
    };
    // A membership change may have begun while the records were read.
    if (hints.some((hint) => redirect?.isObsolete(hint))) return false;
    try {
      const partitions = await give(target, records, { isUrgent, checkOpen });
      if (partitions.length > 0) {
        // Anti-entropy restores records that other replicas have, but a write at consistency ANY may exist only here.
        const keptAtAny = hints.some(({ payload }) => payload !== undefined);
        log.warn('hinted records were rejected by a fence on the target', { target, partitions, keptAtAny });
      }
      // Anti-entropy must also find unreadable records on another replica.
      await this.#end(hints, 'replayed', { toRepair: [...new Set([...partitions, ...unread])], isUrgent });
      return true;
    } catch (thrown) {
      const error = toMendlogError(thrown);
      if (!peers.canStore(target) || isInterruption(error) || error.code === 'CLOSED') return false;
      log.warn('a hint batch failed', { target, error: error.message });
      // Count a failed attempt only for the sent hints in the oldest stored page, since each is then retried alone.
      const sent = new Set(hints.map(({ sequence }) => sequence));
      const [oldest = []] = hintPages(store, target);
      for (const hint of oldest.filter(({ sequence }) => sent.has(sequence)))
        await store.putHint({ ...hint, ...hintAfterFailure(hint, nowMs(), runtime.random(), policy) });
      return false;
    }
  }

  /** Deletes hints of one target, and then requests a repair of the partitions in `toRepair`. */
  async #end(
    hints: readonly StoredHintBatch[],
    as: HintEnding,
    { toRepair, isUrgent = false }: { readonly toRepair: readonly string[]; readonly isUrgent?: boolean },
  ): Promise<void> {
    const { store, copier, requestRepair } = this.#options;
    const slices = copier.intake.pacer.begin(isUrgent);
    try {
      for (const rest = [...hints]; rest.length > 0;) {
        const slice = rest.splice(0, recordsIn(slices.bytesMax()));
        await store.deleteHints(slice);
        for (const hint of slice) this.#counts.ended(hint, as);
        await slices.did(slice.length * TYPICAL_RECORD_BYTES);
      }
    } finally {
      // Hints are deleted in slices, so some may be gone although the deletion has failed.
      if (hints[0] !== undefined && toRepair.length > 0) requestRepair(hints[0].target, toRepair);
    }
  }

  /** Deletes a corrupt hint, so it is logged only once. */
  async #endDamaged(hint: StoredHintBatch): Promise<void> {
    const { log, onUnreadable } = this.#options;
    const { target, groups } = hint;
    if (hint.payload !== undefined) await this.#options.onCorruptRecords?.(hint);
    await this.#end([hint], 'failed', { toRepair: hintedPartitions([hint]) });
    if (groups.length === 0) {
      log.warn(
        'discarded a corrupt hint; writes at consistency ANY that were stored only in this hint are lost',
        {
          target,
        },
      );
      onUnreadable(target);
      return;
    }
    const versions = groups.flatMap((group) =>
      hintedVersions(group.versions).map((version) => `${group.partition} ${formatVersion(version)}`),
    );
    log.warn(
      'discarded corrupt records in a hint; they were written at consistency ANY and are lost unless another hint has them',
      {
        target,
        records: versions.length,
        first: versions.slice(0, VERSIONS_LOGGED_MAX),
      },
    );
  }
}
