/**
 * Saves the holds that pause the repair of partitions, so that they last even if all nodes restart and the node of a
 * paused repair job stays down.
 */
import type { PartitionHold } from '@mendlog/core/repair';
import { z } from 'zod';
import type { Log } from '../../common/log.ts';
import { HoldShape } from '../../protocol/hold-messages.ts';
import type { HoldsFile } from '../../repair/anti-entropy/partition-holds.ts';
import type { OpenSideFile } from './side-files.ts';

const shape = z.object({ format: z.literal(1), holds: z.array(HoldShape).readonly() });

export function openHoldsFile(openFile: OpenSideFile | undefined, log: Log): HoldsFile | undefined {
  const onProblem = (problem: string): void => log.warn('the pauses of partitions are not kept', { problem });
  const file = openFile?.({ name: 'holds.json', shape, onProblem });
  if (file === undefined) return undefined;
  let unsaved: readonly PartitionHold[] | undefined;
  let isClosed = false;
  let isSaving = false;
  const saveLatest = async (): Promise<void> => {
    isSaving = true;
    while (unsaved !== undefined && !isClosed) {
      const holds = unsaved;
      if (!(await file.save({ format: 1, holds }))) break;
      if (unsaved === holds) unsaved = undefined;
    }
    isSaving = false;
  };
  return {
    load: () => file.load()?.holds ?? [],
    save(holds) {
      unsaved = holds;
      if (!isSaving) void saveLatest();
    },
    close() {
      isClosed = true;
      return file.close(unsaved && { format: 1, holds: unsaved });
    },
  };
}
