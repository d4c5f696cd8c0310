/**
 * Builds a group commit's hints for a replica that has not acknowledged it. If this node is a replica too,
 * the hint holds only versions that refer to the local log. Otherwise it carries the records themselves.
 */
import type { HintBatch } from '../../ports/store.ts';
import { encodePacked } from '../../protocol/packed.ts';
import { VERSION_BYTES, writeVersion } from '../../record/versions-and-ids.ts';
import type { Cohort } from './cohorts-and-outcomes.ts';
import type { WritePorts } from './write-ports.ts';

/**
 * Returns up to two hint batches for the target replica: one that refers to records in this node's log, and one that
 * contains the records of partitions for which this node is not a replica.
 */
export function hintsFor(cohorts: readonly Cohort[], target: string, ports: WritePorts): HintBatch[] {
  const concerned = cohorts.filter(({ replicas }) => replicas.includes(target));
  const held = concerned.filter(({ replicas }) => replicas.includes(ports.self));
  const carried = concerned.filter((cohort) => !held.includes(cohort));
  return [held, carried]
    .filter((some) => some.length > 0)
    .map((some): HintBatch => {
      const writes = some.flatMap((cohort) => cohort.writes);
      const groups = writes.map(({ group, firstCounter, decidedBy }) => ({
        partition: group.partition,
        versions: consecutiveVersions(firstCounter, group.ends.length, decidedBy ?? ports.incarnation),
      }));
      const hint = { target, groups, createdAtMs: ports.nowMs(), attempts: 0, nextAttemptAtMs: 0 };
      // @mutation carried-without-records
      return some === carried ? { ...hint, payload: encodePacked(writes.map(({ group }) => group)) } : hint;
    });
}

export function consecutiveVersions(firstCounter: number, count: number, origin: string): Uint8Array {
  const versions = new Uint8Array(count * VERSION_BYTES);
  const view = new DataView(versions.buffer);
  for (let i = 0; i < count; i++)
    writeVersion(view, i * VERSION_BYTES, { counter: firstCounter + i, origin });
  return versions;
}
