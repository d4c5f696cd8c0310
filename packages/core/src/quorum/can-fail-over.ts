/**
 * Whether an RPC, named by its path, is abandoned and retried on another node when its node turns slow or unresponsive.
 */
export function canFailOver(path: string): boolean {
  return /^(peer\.(write|appendOnce|propose)|batches\.(write|appendOnce|appendEachOnce|get|read|scan|entries)|search\.\w+|erasure\.wipe)$/.test(
    path,
  );
}
