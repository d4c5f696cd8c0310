/** Decides which calls stop waiting for a node that turns slow or unresponsive, and are repeated on another. */
import { frameAppendKeyAt } from '../../record/record.ts';

/**
 * Whether an RPC, named by its path, can be abandoned. A write must also be repeatable.
 */
export function canFailOver(path: string): boolean {
  return /^(peer\.(write|appendOnce|propose)|batches\.(write|writeAll|settle|appendOnce|appendEachOnce|get|read|scan|entries)|search\.\w+|erasure\.wipe)$/.test(
    path,
  );
}

/**
 * Whether a write may be sent again after an unknown outcome, which needs an append key in every record. Abandoning any
 * other write would fail it, although its node may only have paused.
 */
export function isRepeatableWrite({
  bytes,
  ends,
}: {
  readonly bytes: Uint8Array;
  readonly ends: ArrayLike<number>;
}): boolean {
  for (let i = 0; i < ends.length; i++)
    if (frameAppendKeyAt(bytes, i === 0 ? 0 : (ends[i - 1] as number)) === 0) return false;
  return true;
}
