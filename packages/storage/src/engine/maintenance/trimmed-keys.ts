/**
 * Splits a checkpoint's commit when disk space is short. The put keys of trimmed records may be spread over their whole
 * table, so deleting them in one commit can need as much free space as the table takes. They can be deleted ahead of
 * the checkpoint instead, in small commits that reuse each other's pages: the trim is in the journal, so a replay
 * removes the records whether or not it finds their keys.
 */

import { PUT_ROWS } from '../index/put-rows.ts';
import type { StoreState } from '../index/store-state.ts';
import type { RowChange } from '../ports/database.ts';
import { scopeOf } from '../tables/row-format.ts';
import { rowsFitting } from './checkpoint-cost.ts';
import { inParts } from './place-blocks.ts';

/** Divides the changes of a checkpoint into commits. Only the last one has to be atomic. */
export function withTrimmedKeysFirst(state: StoreState, changes: readonly RowChange[]): RowChange[][] {
  // Do not split during a backup, which may have copied the journal before the trim was in it.
  if (state.storage.segments.isHeld()) return [[...changes]];
  const trimmed: RowChange[] = [];
  const others: RowChange[] = [];
  for (const change of changes) (deletesTrimmedKey(state, change) ? trimmed : others).push(change);
  trimmed.sort((a, b) => a.key.compare(b.key));
  const rows = rowsFitting(state.settings.checkpointBytes / 2, state.tables.database.pageUse());
  return [...inParts(trimmed, rows, () => 1), others];
}

function deletesTrimmedKey(
  { tables, partitionsById }: StoreState,
  { table, key, value }: RowChange,
): boolean {
  if (value !== undefined || !PUT_ROWS.table.copies.includes(table)) return false;
  const stored = tables.database.get(table, key);
  const intact = stored && PUT_ROWS.table.unseal(key, stored);
  // A partition is forgotten only after all its records were trimmed.
  const { trimmedTo = Number.POSITIVE_INFINITY } = partitionsById.get(scopeOf(key))?.row ?? {};
  return intact !== undefined && PUT_ROWS.values.decode(intact).counter <= trimmedTo;
}
