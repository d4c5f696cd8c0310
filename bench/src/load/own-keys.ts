/** Updates without contention: each call in flight has a key of its own, whose version it knows from its last update. */
import { roundRobin } from '../comparison/system.ts';

/** Writes a key, and resolves to its new version. `version` is undefined for a new key. */
export type Update<Version> = (key: string, version: Version | undefined) => Promise<Version>;

/**
 * Returns a call that updates an idle key, using each of `updates` (one for each partition) in turn. A key whose update
 * fails is given up, because its version is then unknown.
 */
export function updateOwnKeys<Version>(
  prefix: string,
  updates: readonly Update<Version>[],
): () => Promise<void> {
  const partitions = updates.map((update) => {
    const idle: { key: string; version?: Version }[] = [];
    return { update, idle };
  });
  let [calls, keys] = [0, 0];
  return async () => {
    const { update, idle } = roundRobin(partitions, calls++);
    const { key, version } = idle.pop() ?? { key: `${prefix}-${keys++}` };
    idle.push({ key, version: await update(key, version) });
  };
}
