/**
 * A position numbers a record in the arrival order of its store. Positions are grouped into "arrivals" of up to 512
 * records, and a tail cursor holds a position as an arrival number and an ordinal within it:
 *
 *   position = arrival * 512 + ordinal
 *
 * An arrival also ends at 32 KiB of frames. It therefore fits one log entry of the earlier store formats, and a cursor
 * means the same after a migration.
 */

import type { ArrivalCursor } from '@mendlog/core';
import type { Frames } from '../encoding/frames.ts';

export const ORDINALS = 512;
const ARRIVAL_BYTES_MAX = 32 * 1024;
/** The value that stands for an arrival's last ordinal (511) in a cursor. */
const END_OF_ARRIVAL = 0xffff;

export interface PositionCounter {
  /**
   * The next unused position. Every journaled record takes a position, stored or not, so that a replay cannot shift
   * them.
   */
  nextPosition: number;
  /** The total frame size of the current arrival. */
  arrivalBytes: number;
}

/** Assigns a position to each frame and advances the counter. Uses the next unused positions, unless `given` is set. */
export function takePositions(
  counter: PositionCounter,
  { ends }: Frames,
  given?: readonly number[],
): readonly number[] {
  if (given !== undefined) {
    counter.nextPosition = Math.max(counter.nextPosition, (given.at(-1) ?? 0) + 1);
    return given;
  }
  const positions: number[] = [];
  let { nextPosition, arrivalBytes } = counter;
  for (let i = 0, start = 0; i < ends.length; start = ends[i++] as number) {
    const bytes = (ends[i] as number) - start;
    if (arrivalBytes + bytes > ARRIVAL_BYTES_MAX)
      nextPosition = Math.ceil(nextPosition / ORDINALS) * ORDINALS;
    arrivalBytes = nextPosition % ORDINALS === 0 ? bytes : arrivalBytes + bytes;
    positions.push(nextPosition++);
  }
  counter.nextPosition = nextPosition;
  counter.arrivalBytes = arrivalBytes;
  return positions;
}

export function arrivalAt(position: number): number {
  return Math.floor(position / ORDINALS);
}

export function cursorAt(storeId: string, position: number): ArrivalCursor {
  const ordinal = position % ORDINALS;
  return {
    storeId,
    arrival: arrivalAt(position),
    ordinal: ordinal === ORDINALS - 1 ? END_OF_ARRIVAL : ordinal,
  };
}

export function positionOfCursor({ arrival, ordinal }: ArrivalCursor): number {
  return arrival * ORDINALS + Math.min(ordinal, ORDINALS - 1);
}
