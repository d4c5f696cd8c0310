/** Decides which replicas a write goes to and how many must acknowledge it: on arrival, and in each new epoch. */
import { type MendlogError, toMendlogError } from '../../errors/mendlog-error.js';
import { acknowledgementsNeeded, majorityOf, type WriteLevel } from '../consistency-levels.js';
import type { PendingWrite, WritePlacement } from './group-commit.js';
import type { WritePorts } from './write-ports.js';
import type { WriteOrder } from './write-request.js';

/** Throws TOO_FEW_NODES. */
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
    // One node's hints cannot stand for both lists of a joint set.
    isCarried: level === 'ANY' && replicas.sizes === undefined && !replicas.includes(ports.self),
    // Below a majority of acknowledgements there is no real-time order to keep.
    inRealTime: order === 'real-time' && level !== 'ANY' && needed >= majorityOf(replicas),
  };
}

/** Updates the writes in place, and returns those whose level can still be met. The others go to `fail`. */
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
