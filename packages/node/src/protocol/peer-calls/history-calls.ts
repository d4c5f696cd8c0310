/** The peer calls for the healing history. */
import { HISTORY_ENTRIES_MAX } from '@mendlog/core/repair';
import { z } from 'zod';
import { EntryShape, type HeldHistory, type LinkReport } from '../history-messages.ts';
import { LossId } from '../loss-messages.ts';
import { mutation, query } from '../peer-call.ts';
import { NoInput } from '../schemas.ts';

export const historyCalls = {
  healingEntries: query(NoInput, { inAnyEpoch: true }).returns<HeldHistory>(),
  /** Stores copies of the caller's history entries, so that they can be read while the caller is down. */
  copyEntries: mutation(z.object({ entries: z.array(EntryShape).max(HISTORY_ENTRIES_MAX) }), {
    inAnyEpoch: true,
    priority: 'replay',
  }).returns<void>(),
  /** Marks a loss as acknowledged by an operator. `id` is that of a loss returned by `healingEntries`. */
  acknowledgeLoss: mutation(z.object({ id: LossId, atMs: z.number().min(0).max(4e15) }), {
    inAnyEpoch: true,
  }).returns<void>(),
  healingLinks: query(NoInput, { inAnyEpoch: true }).returns<{ readonly links: readonly LinkReport[] }>(),
};
