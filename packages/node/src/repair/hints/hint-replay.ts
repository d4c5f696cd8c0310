/**
 * Replays one target's hints according to core's plan. Hints that end without being delivered are reported,
 * so that anti-entropy repairs the target. A replay never creates hints.
 */

import {
  type ApplyResult,
  decodePacked,
  encodePacked,
  formatVersion,
  type HintBatch,
  LIMITS,
  type PackedGroup,
  packItems,
  type Store,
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
import type { Runtime } from '@mendlog/transport/runtime';
import type { Log } from '../../common/log.js';
import type { Peers } from '../../peers/peers.js';
import type { HintCounts, HintEnding } from './hint-counts.js';
import type { HintRedirect } from './hint-redirect.js';

export interface HintReplayOptions {
  readonly runtime: Runtime;
  readonly store: Store;
  readonly peers: Pick<Peers, 'isAlive'>;
  /** Stores packed records on a live target. */
  readonly give: (target: string, packed: Uint8Array) => Promise<Pick<ApplyResult, 'fenced'>>;
  /** Without it, the replicas never change. */
  readonly redirect?: Pick<HintRedirect, 'isObsolete' | 'deliver'>;
  readonly policy: HintPolicy;
  readonly log: Log;
  /** The clock for hint expiry. It must not jump ahead with the wall clock. */
  readonly nowMs: () => number;
  /** Replay waits while this node is overloaded. */
  readonly isBusy: () => boolean;
  /** Called with the target and partitions of hints that ended without being delivered. */
  readonly onLost: (target: string, partitions: readonly string[]) => void;
  /** Like `onLost`, for a hint so corrupt that its partitions are unknown. */
  readonly onUnreadable: (target: string) => void;
}

/** A hint, and those of its records that this node still holds. */
interface DueHint {
  readonly hint: StoredHintBatch;
  readonly groups: readonly PackedGroup[];
}

const BATCHES_PER_READ = 16;
const VERSIONS_LOGGED_MAX = 10;

export class HintReplay {
  readonly #options: HintReplayOptions;
  readonly #counts: HintCounts;

  constructor(options: HintReplayOptions, counts: HintCounts) {
    this.#options = options;
    this.#counts = counts;
  }

  /** Runs until no hint is due, the target accepts no more, this node is busy, or `isOver` is true. */
  async run(target: string, isOver: () => boolean): Promise<void> {
    const { store, peers, policy, nowMs, isBusy, onLost } = this.#options;
    while (!isOver() && !isBusy()) {
      const page = store.hints({ target, limit: BATCHES_PER_READ });
      const obsolete = page.filter((hint) => this.#options.redirect?.isObsolete(hint));
      if (obsolete.length > 0) {
        if (!(await this.#redirect(obsolete))) return;
        continue;
      }
      const brought = new Map<StoredHintBatch, readonly PackedGroup[]>();
      const { ended, due } = planReplay(page, {
        nowMs: nowMs(),
        isTargetAlive: peers.isAlive(target),
        policy,
        bytesOf: (hint) => {
          const groups = this.#recordsOf(hint);
          brought.set(hint, groups);
          return groups.reduce((sum, { bytes }) => sum + bytes.length, 0);
        },
      });
      for (const { hint, as } of ended) {
        if (as === 'damaged') {
          await this.#endDamaged(hint);
        } else {
          await this.#end([hint], as);
          onLost(target, hintedPartitions([hint]));
        }
      }
      if (due.length === 0 && ended.length === 0) return;
      const sent = due.map((hint) => ({ hint, groups: brought.get(hint) ?? [] }));
      if (sent.length > 0 && !(await this.#attempt(target, sent))) return;
    }
  }

  /** Records go to the current replicas, and versions become repair jobs. Resolves to false if it has to wait. */
  async #redirect(hints: readonly StoredHintBatch[]): Promise<boolean> {
    const { redirect, onLost } = this.#options;
    for (const { payload } of hints)
      if (payload !== undefined && !(await redirect?.deliver(decodePacked(payload)))) return false;
    await this.#end(hints, 'replayed');
    onLost(hints[0]?.target ?? '', hintedPartitions(hints));
    return true;
  }

  async #attempt(target: string, due: readonly DueHint[]): Promise<boolean> {
    const { give, peers, policy, nowMs, store, log, onLost } = this.#options;
    const hints = due.map(({ hint }) => hint);
    try {
      const { fenced } = await give(target, encodePacked(due.flatMap(({ groups }) => groups)));
      await this.#end(hints, 'replayed');
      if (fenced.length > 0) {
        // Sessions restore records that other replicas have, but a write at ANY may exist only here.
        const partitions = fenced.map(({ partition }) => partition);
        const keptAtAny = hints.some(({ payload }) => payload !== undefined);
        log.warn('hinted records were rejected by a fence on the target', { target, partitions, keptAtAny });
        onLost(target, partitions);
      }
      // Trimmed records are not missed. Anti-entropy must find unreadable ones on another replica.
      const unread = due.flatMap((one) => this.#unreadOf(one));
      if (unread.length > 0) onLost(target, unread);
      return true;
    } catch (thrown) {
      const { code, message } = toMendlogError(thrown);
      // A target that is down or overloaded does not use up an attempt: its hints stay unchanged.
      if (!peers.isAlive(target) || code === 'OVERLOADED') return false;
      log.warn('a hint batch failed', { target, error: message });
      for (const hint of hints)
        await store.putHint({
          ...hint,
          ...hintAfterFailure(hint, nowMs(), this.#options.runtime.random(), policy),
        });
      return false;
    }
  }

  /** The frames of the hint's records that this node still holds. */
  #recordsOf({ groups, payload }: HintBatch): PackedGroup[] {
    if (payload !== undefined) return decodePacked(payload);
    const { store } = this.#options;
    return groups.map(({ partition, versions }) =>
      packItems(partition, store.readVersions(partition, hintedVersions(versions), LIMITS.messageBytesMax)),
    );
  }

  /** The partitions of which some hinted records were not sent: they were corrupt, or not flushed yet. */
  #unreadOf({ hint, groups }: DueHint): string[] {
    const { store } = this.#options;
    const sent = groups.reduce((sum, { ends }) => sum + ends.length, 0);
    if (hint.payload !== undefined || sent === hintedRecords(hint)) return [];
    const isUnread = ({ partition, versions }: HintBatch['groups'][number], i: number) => {
      const { trimmedTo = 0 } = store.summary(partition) ?? {};
      const held = hintedVersions(versions).filter(({ counter }) => counter > trimmedTo);
      // @mutation hint-ahead-of-its-records
      return (groups[i]?.ends.length ?? 0) < held.length;
    };
    return hint.groups.filter(isUnread).map(({ partition }) => partition);
  }

  async #end(hints: readonly StoredHintBatch[], as: HintEnding): Promise<void> {
    await this.#options.store.deleteHints(hints);
    for (const hint of hints) this.#counts.ended(hint, as);
  }

  /** Deletes a corrupt hint, so it is logged only once. */
  async #endDamaged(hint: StoredHintBatch): Promise<void> {
    const { log, onLost, onUnreadable } = this.#options;
    const { target, groups } = hint;
    await this.#end([hint], 'failed');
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
    onLost(target, hintedPartitions([hint]));
  }
}
