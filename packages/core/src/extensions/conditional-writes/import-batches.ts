/** Imported or restored records as batches of a serial partition, which its owner decides like those of writes. */
import { MendlogError } from '../../errors/mendlog-error.ts';
import { packItems } from '../../protocol/packed.ts';
import { frameCounter } from '../../record/record.ts';
import type { BatchState } from './batch-state.ts';
import { bytesInBatch, SERIAL_BATCH_BYTES_MAX } from './conditional-write.ts';

/**
 * Splits records that have versions into batches that each fit in the register. `head` is a counter to which the
 * partition's head is raised, even without records. Throws TOO_LARGE.
 */
export function importBatches(partition: string, frames: readonly Uint8Array[], head: number): BatchState[] {
  const statesOf = (part: readonly Uint8Array[]): BatchState[] => {
    const runs = part.length === 0 ? [] : [packItems(partition, part)];
    if (runs.every((run) => bytesInBatch(run) <= SERIAL_BATCH_BYTES_MAX))
      return [{ head, runs, keys: [], origins: [], isImported: true }];
    const half = part.length >> 1;
    if (half > 0) return [...statesOf(part.slice(0, half)), ...statesOf(part.slice(half))];
    const frame = part[0] as Uint8Array;
    throw new MendlogError(
      'TOO_LARGE',
      `record ${frameCounter(frame)} has ${frame.length} bytes, and a serial partition takes less than ${SERIAL_BATCH_BYTES_MAX}`,
    );
  };
  return statesOf(frames);
}
