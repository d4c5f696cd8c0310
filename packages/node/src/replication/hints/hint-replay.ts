/**
 * Replays the hints of one target, as core plans it. What becomes of each is decided there; hints that end without their
 * record at the target are reported, so that anti-entropy brings it. A replay never makes hints itself.
 */

import {
  type ApplyResult,
  decodePacked,
  encodePacked,
  formatVersion,
  type HintBatch,
  type HintPolicy,
  hintAfterFailure,
  hintedPartitions,
  hintedRecords,
  hintedVersions,
  LIMITS,
  type PackedGroup,
  packItems,
  planReplay,
  type Store,
  type StoredHintBatch,
  toMendlogError,
} from '@mendlog/core';
import type { Runtime } from '@mendlog/transport/runtime';
import type { Log } from '../../common/log.js';
import type { Peers } from '../membership/peer-liveness.js';
import type { HintCounts, HintEnding } from './hint-counts.js';

export interface HintReplayOptions {
  readonly runtime: Runtime;
  readonly store: Store;
  readonly peers: Pick<Peers, 'isAlive'>;
  /** Has a live target store packed records. */
  readonly give: (target: string, packed: Uint8Array) => Promise<Pick<ApplyResult, 'fenced'>>;
  readonly policy: HintPolicy;
  readonly log: Log;
  /** By which hints grow old: a clock that jumps ahead is not to end them. */
  readonly nowMs: () => number;
  /** This node has more to do than it can: hints wait. */
  readonly isBusy: () => boolean;
  /** Partitions whose hints ended without replay, with the target that lacks records. */
  readonly onLost: (target: string, partitions: readonly string[]) => void;
  /** The same of a hint that cannot be read: nobody knows of which partitions it was. */
  readonly onUnreadable: (target: string) => void;
}

/** A hint with the records that it brings, as far as this node still holds them. */
interface DueHint {
  readonly hint: StoredHintBatch;
  readonly groups: readonly PackedGroup[];
}

const BATCHES_PER_READ = 16;
const VERSIONS_TOLD_MAX = 10;

export class HintReplay {
  readonly #options: HintReplayOptions;
  readonly #counts: HintCounts;

  constructor(options: HintReplayOptions, counts: HintCounts) {
    this.#options = options;
    this.#counts = counts;
  }

  /** Goes on until nothing is due, the target takes no more, or others wait for their turn. */
  async run(target: string, isOver: () => boolean): Promise<void> {
    const { store, peers, policy, nowMs, isBusy, onLost } = this.#options;
    while (!isOver() && !isBusy()) {
      const brought = new Map<StoredHintBatch, readonly PackedGroup[]>();
      const { ended, due } = planReplay(store.hints({ target, limit: BATCHES_PER_READ }), {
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

  async #attempt(target: string, due: readonly DueHint[]): Promise<boolean> {
    const { give, peers, policy, nowMs, store, log, onLost } = this.#options;
    const hints = due.map(({ hint }) => hint);
    try {
      const { fenced } = await give(target, encodePacked(due.flatMap(({ groups }) => groups)));
      await this.#end(hints, 'replayed');
      if (fenced.length > 0) {
        // What other replicas have of them sessions bring; what was kept at ANY nobody else has.
        const partitions = fenced.map(({ partition }) => partition);
        const keptAtAny = hints.some(({ payload }) => payload !== undefined);
        log.warn('hints came too late for a fence', { target, partitions, keptAtAny });
        onLost(target, partitions);
      }
      // What was trimmed is not missed. What could not be read here is for anti-entropy to find elsewhere.
      const unread = due.flatMap((one) => this.#unreadOf(one));
      if (unread.length > 0) onLost(target, unread);
      return true;
    } catch (thrown) {
      const { code, message } = toMendlogError(thrown);
      // A target that is down, or busy, costs no attempt: its hints wait as they are.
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

  /** The frames of the hint's records, as far as this node still holds them. */
  #recordsOf({ groups, payload }: HintBatch): PackedGroup[] {
    if (payload !== undefined) return decodePacked(payload);
    const { store } = this.#options;
    return groups.map(({ partition, versions }) =>
      packItems(partition, store.readVersions(partition, hintedVersions(versions), LIMITS.messageBytesMax)),
    );
  }

  /** Partitions of which this node holds records of the hint that it could not read. */
  #unreadOf({ hint, groups }: DueHint): string[] {
    const { store } = this.#options;
    const sent = groups.reduce((sum, { ends }) => sum + ends.length, 0);
    if (hint.payload !== undefined || sent === hintedRecords(hint)) return [];
    const isUnread = ({ partition, versions }: HintBatch['groups'][number]) => {
      const { trimmedTo = 0 } = store.summary(partition) ?? {};
      const held = hintedVersions(versions).filter(({ counter }) => counter > trimmedTo);
      return store.readVersions(partition, held, LIMITS.messageBytesMax).length < held.length;
    };
    return hint.groups.filter(isUnread).map(({ partition }) => partition);
  }

  async #end(hints: readonly StoredHintBatch[], as: HintEnding): Promise<void> {
    await this.#options.store.deleteHints(hints);
    for (const hint of hints) this.#counts.ended(hint, as);
  }

  /** Told once: it is gone then. */
  async #endDamaged(hint: StoredHintBatch): Promise<void> {
    const { log, onLost, onUnreadable } = this.#options;
    const { target, groups } = hint;
    await this.#end([hint], 'failed');
    if (groups.length === 0) {
      log.warn('the disk has changed a hint beyond reading: what it alone carried, written at ANY, is lost', {
        target,
      });
      onUnreadable(target);
      return;
    }
    const versions = groups.flatMap((group) =>
      hintedVersions(group.versions).map((version) => `${group.partition} ${formatVersion(version)}`),
    );
    log.warn(
      'the disk has changed records in a hint: written at ANY, they are lost unless another hint has them',
      {
        target,
        records: versions.length,
        first: versions.slice(0, VERSIONS_TOLD_MAX),
      },
    );
    onLost(target, hintedPartitions([hint]));
  }
}
