/**
 * A pack holds the compressed entries of 256 consecutive arrival numbers, its slots. Within a pack, records are
 * sorted by address, so that each partition's lie together:
 *
 *   address = partition id u32 | position      position = slot u8 | ordinal u9
 */
import { ENTRY_RECORDS_MAX } from '../log/log-entry.js';

export const PACK_SLOTS = 256;
/** A read decompresses blocks of each pack that it touches, so one range or page has at most this many. */
export const READ_PACKS_MAX = 64;
export const POSITIONS = PACK_SLOTS * ENTRY_RECORDS_MAX;

export function packOf(arrival: number): number {
  return Math.floor(arrival / PACK_SLOTS);
}

export function arrivalOf(pack: number, slot: number): number {
  return pack * PACK_SLOTS + slot;
}

export function lastArrivalOf(pack: number): number {
  return arrivalOf(pack, PACK_SLOTS - 1);
}

export function positionOf(arrival: number, ordinal: number): number {
  return (arrival % PACK_SLOTS) * ENTRY_RECORDS_MAX + ordinal;
}

export function addressOf(partitionId: number, position: number): number {
  return partitionId * POSITIONS + position;
}

export function partitionAt(address: number): number {
  return Math.floor(address / POSITIONS);
}

/** Also takes a position. */
export function slotAt(address: number): number {
  return Math.floor(address / ENTRY_RECORDS_MAX) % PACK_SLOTS;
}

/** Also takes a position. */
export function ordinalAt(address: number): number {
  return address % ENTRY_RECORDS_MAX;
}
