/**
 * Decides which replicas a write goes to and how many must acknowledge it. This is done when the write arrives, and
 * again in each new membership epoch.
 */
import { type MendlogError, toMendlogError } from '../../errors/mendlog-error.ts';
import { acknowledgementsNeeded, majorityOf, type WriteLevel } from '../consistency-levels.ts';
import type { PendingWrite, WritePlacement } from './cohorts-and-outcomes.ts';
import type { WritePorts } from './write-ports.ts';
import type { WriteOrder } from './write-request.ts';

/**
 * Returns the replicas and quorum size of a write. Throws TOO_FEW_NODES if the level needs more replicas than exist.
 */
export function placementOf(
  ports: WritePorts,
  partition: string,
  level: WriteLevel,
  order: WriteOrder,
): WritePlacement {
  const replicas = ports.replicaSet(partition);
  const needed = acknowledgementsNeeded(level, replicas);
  return {
    replicas,
    needed,
    // During a membership change, a write needs an acknowledgement from both the old and the new replicas
    // (see ReplicaSet). The hints of one node cannot count for both.
    isCarried: level === 'ANY' && replicas.sizes === undefined && !replicas.includes(ports.self),
    // A write that a majority does not acknowledge has no real-time order guarantee, so it needs no counter round.
    inRealTime: order === 'real-time' && level !== 'ANY' && needed >= majorityOf(replicas),
  };
}

/**
 * Recomputes the replicas and quorum size of each write, in place. Returns the writes whose consistency level can still
 * be met, and passes the others to `fail`.
 */
export function placeAgain(
  ports: WritePorts,
  writes: Iterable<PendingWrite>,
  fail: (write: PendingWrite, error: MendlogError) => void,
): PendingWrite[] {
  return [...writes].filter((write) => {
    if (write.isRefused) return false;
    try {
      Object.assign(write, placementOf(ports, write.group.partition, write.level, write.order));
      return true;
    } catch (thrown) {
      fail(write, toMendlogError(thrown));
      return false;
    }
  });
}
