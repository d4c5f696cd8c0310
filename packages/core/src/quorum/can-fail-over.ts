/** Whether the caller would rather repeat this call on another node than wait. */
export function canFailOver(path: string): boolean {
  return /^(peer\.(write|appendOnce|propose)|batches\.(write|appendOnce|appendEachOnce|get|read|scan|entries)|search\.\w+|erasure\.wipe)$/.test(
    path,
  );
}
