/**
 * The store's part in moving a partition. A discarded partition is renamed out of reach and then trimmed, so its
 * space is freed as usual, and no watermark of it can spread to the replicas.
 */
import { APPEND_NAMESPACE, type PartitionHandover, type RecordKey } from '@mendlog/core';
import { textOfKey } from '../bytes/key-text.js';
import type { IndexFollower } from '../index/index-follower.js';
import type { VersionIndex } from '../index/version-index.js';
import type { ArrivalLog } from '../log/arrival-log.js';
import type { Partitions } from '../partitions.js';
import type { LogCommits } from '../writes/log-commits.js';

interface HandoverParts {
  readonly log: ArrivalLog;
  readonly index: VersionIndex;
  readonly follower: IndexFollower;
  readonly partitions: Partitions;
  readonly commits: LogCommits;
  /** Throws CLOSED. */
  readonly checkOpen: () => void;
}

export function handoverOf({
  log,
  index,
  follower,
  partitions,
  commits,
  checkOpen,
}: HandoverParts): PartitionHandover {
  return {
    async discard(partition) {
      checkOpen();
      await commits.settled();
      const state = partitions.discard(partition);
      if (state === undefined) return;
      const { trim, fence, purge } = state;
      await trim.change([trim, fence, purge], async () => {
        const write = () =>
          log.commit(() => {
            log.tables.partitions.remove(partition);
            log.tables.retried.remove(partition);
            log.putPartition(state.name, state.toLog([trim]));
          });
        await trim.raise(state.submittedHead, { write });
        state.raised(trim.to);
        state.cleanAfter = commits.arrival;
      });
      partitions.discarded(partition);
      await follower.clean(state);
    },

    highestTrimmedKey(partition): RecordKey | undefined {
      const state = partitions.getLogged(partition);
      if (state === undefined) return undefined;
      const indexed = index.highestTrimmedKey(state.id);
      const own = indexed === '' ? '' : String.fromCharCode(APPEND_NAMESPACE) + indexed;
      const [, key = ''] = [own, state.forgottenTo].sort();
      return key === '' ? undefined : new Uint8Array(Buffer.from(key, 'latin1'));
    },

    async forgetKeys(partition, upTo) {
      checkOpen();
      const state = partitions.getOrAdd(partition);
      const key = textOfKey(upTo, 0, upTo.length);
      if (key > state.forgottenTo) state.forgottenTo = key;
      await log.commit(() => log.putPartition(state.name, state.toLog()));
      state.raised(0);
    },
  };
}
