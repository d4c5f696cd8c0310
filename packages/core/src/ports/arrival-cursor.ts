import { MendlogError } from '../errors/mendlog-error.ts';
import type { ArrivalCursor } from './store.ts';

/** Throws BAD_REQUEST for another store's cursor: each store numbers its own arrivals. */
export function checkCursor(storeId: string, cursor: ArrivalCursor | undefined): void {
  if (cursor === undefined || cursor.storeId === storeId) return;
  throw new MendlogError('BAD_REQUEST', `the cursor belongs to store ${cursor.storeId}, not ${storeId}`);
}
