/**
 * Reads the cursors that applications, consumers and backups stored up to ff76e69. Such an object has a position in each
 * store, up to which everything was delivered, whatever its version.
 */
import type { ArrivalCursor } from '@mendlog/core';
import { AT_END, type Cursor, placeAt } from './cursor.ts';
import type { Run } from './delivered-runs.ts';

interface ObjectCursor extends ArrivalCursor {
  readonly partition?: string;
  readonly others: readonly ArrivalCursor[];
  /** The records up to this counter and up to `lowWaterMs` were delivered. */
  readonly lowWater: number;
  readonly lowWaterMs?: number;
  /** The counter up to which nothing was missed. The first releases lack it and the watermarks. */
  readonly seenTo?: number;
  readonly trimmedTo?: number;
  readonly purgedTo?: number;
  readonly sinceMs?: number;
  readonly delivered?: readonly Run[];
}

/** Converts a cursor object. Returns undefined if it is none, or belongs to another partition. */
export function fromObjectCursor(
  name: string,
  given: unknown,
): { readonly from: Cursor; readonly sinceMs: number | undefined } | undefined {
  const old = (given ?? {}) as ObjectCursor;
  const { partition = name, others, lowWater, lowWaterMs = 0, seenTo = AT_END.counter, sinceMs } = old;
  const { trimmedTo, purgedTo, delivered } = old;
  const numbers = [lowWater, lowWaterMs, seenTo, trimmedTo ?? 0, purgedTo ?? 0, sinceMs ?? 0];
  if (partition !== name || !numbers.every(isCount) || !Array.isArray(others)) return undefined;
  if (![old, ...others].every(isPosition)) return undefined;
  if (delivered !== undefined && !(Array.isArray(delivered) && delivered.every(isRun))) return undefined;
  const places = [placeAt(old), ...others.map((other) => ({ ...placeAt(other), isBehind: true }))];
  // The time holds only up to a counter.
  const timeMs = old.seenTo === undefined ? 0 : lowWaterMs;
  return { from: { counter: seenTo, places, timeMs, trimmedTo, purgedTo, delivered }, sinceMs };
}

/** Returns a consumer's stored cursor in today's form. */
export function storedCursor(stored: Cursor | undefined): Cursor | undefined {
  if (stored === undefined || stored.places !== undefined) return stored;
  return fromObjectCursor('', { ...stored, partition: '' })?.from;
}

function isPosition(position: Partial<ArrivalCursor> | null): boolean {
  return typeof position?.storeId === 'string' && isCount(position.arrival) && isCount(position.ordinal);
}

function isRun(run: Partial<Run> | null): boolean {
  return typeof run?.origin === 'string' && isCount(run.from) && isCount(run.to);
}

function isCount(value: number | undefined): boolean {
  return Number.isSafeInteger(value) && Number(value) >= 0;
}
