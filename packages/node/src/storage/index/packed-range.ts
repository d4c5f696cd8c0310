/**
 * A packed range replaces the index blocks of 2,000 counters once all their records are compressed. It keeps
 * runs: records of one entry and origin whose counters and ordinals advance by one. It has no record hashes.
 *
 *   records u16 | packs u8 | origins u8
 *   per pack:   number f64 | first, last position u32
 *   per origin: its version with counter 0, 16
 *   per run:    counter in the range u16 | origin u8 | pack u8 | it has keys u1, position u31 | records u16 | bytes u16
 *
 * Runs are in version order. Positions are those of packs/addresses.ts.
 */
import { type IndexRange, readVersion, VERSION_BYTES, writeVersion } from '@mendlog/core';
import { lowerBound } from '../bytes/lower-bound.js';
import { viewOf } from '../bytes/view-of.js';
import { arrivalOf, ordinalAt, packOf, positionOf, slotAt } from '../packs/addresses.js';
import type { IndexBlock } from './index-block.js';

/** Eight segments. */
export const RANGE_COUNTERS = 2000;
const ORIGINS_MAX = 255;
const RECORDS_MAX = 4 * RANGE_COUNTERS;

const HEAD_BYTES = 4;
const PACK_BYTES = 16;
const RUN_BYTES = 12;
const KEY_BIT = 0x8000_0000;

export function rangeOf(counter: number): number {
  return Math.floor(counter / RANGE_COUNTERS);
}

export interface PackedRun {
  readonly counter: number;
  readonly origin: string;
  readonly arrival: number;
  readonly ordinal: number;
  readonly hasKey: boolean;
  records: number;
  /** Bytes of its frames. */
  bytes: number;
}

/** The positions between which a range has records in a pack. */
export interface PackShare {
  readonly pack: number;
  first: number;
  last: number;
}

export class PackedRange {
  readonly counters: IndexRange;
  readonly #bytes: Buffer;
  readonly #originsAt: number;
  readonly #runsAt: number;

  /** A view: `bytes` must not change while it is in use. */
  constructor(number: number, bytes: Buffer) {
    this.counters = { from: number * RANGE_COUNTERS, to: (number + 1) * RANGE_COUNTERS - 1 };
    this.#bytes = bytes;
    this.#originsAt = HEAD_BYTES + bytes.readUInt8(2) * PACK_BYTES;
    this.#runsAt = this.#originsAt + bytes.readUInt8(3) * VERSION_BYTES;
  }

  get records(): number {
    return this.#bytes.readUInt16BE(0);
  }

  get runCount(): number {
    return (this.#bytes.length - this.#runsAt) / RUN_BYTES;
  }

  shares(): PackShare[] {
    const bytes = this.#bytes;
    const shares: PackShare[] = [];
    for (let at = HEAD_BYTES; at < this.#originsAt; at += PACK_BYTES)
      shares.push({
        pack: bytes.readDoubleBE(at),
        first: bytes.readUInt32BE(at + 8),
        last: bytes.readUInt32BE(at + 12),
      });
    return shares;
  }

  /** The whole runs that have any of these counters. */
  runs({ from, to }: IndexRange): PackedRun[] {
    const bytes = this.#bytes;
    const base = this.counters.from;
    const atOf = (run: number) => this.#runsAt + run * RUN_BYTES;
    const endOf = (run: number) => base + bytes.readUInt16BE(atOf(run)) + bytes.readUInt16BE(atOf(run) + 8);
    const first = lowerBound(this.runCount, (run) => endOf(run) <= from);
    const runs: PackedRun[] = [];
    for (let at = atOf(first); at < bytes.length && base + bytes.readUInt16BE(at) <= to; at += RUN_BYTES) {
      const originAt = this.#originsAt + bytes.readUInt8(at + 2) * VERSION_BYTES;
      const position = bytes.readUInt32BE(at + 4);
      runs.push({
        counter: base + bytes.readUInt16BE(at),
        origin: readVersion(viewOf(bytes), originAt).origin,
        arrival: arrivalOf(
          bytes.readDoubleBE(HEAD_BYTES + bytes.readUInt8(at + 3) * PACK_BYTES),
          slotAt(position),
        ),
        ordinal: ordinalAt(position),
        hasKey: position >= KEY_BIT,
        records: bytes.readUInt16BE(at + 8),
        bytes: bytes.readUInt16BE(at + 10),
      });
    }
    return runs;
  }
}

/** Adds the records of the next block to the runs. Returns false if one of them must stay in a block. */
export function addRuns(
  runs: PackedRun[],
  block: IndexBlock,
  isPacked: (arrival: number) => boolean,
): boolean {
  let last = runs.at(-1);
  for (let place = 0; place < block.records; place++) {
    const counter = block.counter(place);
    const arrival = block.arrival(place);
    const ordinal = block.ordinal(place);
    const hasKey = block.hasKey(place);
    const origin =
      last && place > 0 && block.hasSameOrigin(place, place - 1) ? last.origin : block.version(place).origin;
    if (block.hasLostTag(place) || (arrival !== last?.arrival && !isPacked(arrival))) return false;
    if (
      last?.arrival !== arrival ||
      ordinal !== last.ordinal + last.records ||
      counter !== last.counter + last.records ||
      origin !== last.origin ||
      hasKey !== last.hasKey
    ) {
      last = { counter, origin, arrival, ordinal, hasKey, records: 0, bytes: 0 };
      runs.push(last);
    }
    last.records++;
    last.bytes += block.length(place);
  }
  return true;
}

/** The runs are in at most READ_PACKS_MAX packs. Returns undefined if they exceed another limit. */
export function encodeRange(runs: readonly PackedRun[]): Buffer | undefined {
  const shares = new Map<number, PackShare>();
  for (const { arrival, ordinal, records } of runs) {
    const [pack, first] = [packOf(arrival), positionOf(arrival, ordinal)];
    const share = shares.get(pack) ?? { pack, first, last: first };
    shares.set(pack, share);
    share.first = Math.min(share.first, first);
    share.last = Math.max(share.last, first + records - 1);
  }
  const [packs, origins] = [[...shares.keys()], [...new Set(runs.map(({ origin }) => origin))]];
  const records = runs.reduce((sum, run) => sum + run.records, 0);
  if (origins.length > ORIGINS_MAX || records > RECORDS_MAX) return undefined;
  const out = Buffer.alloc(
    HEAD_BYTES + packs.length * PACK_BYTES + origins.length * VERSION_BYTES + runs.length * RUN_BYTES,
  );
  let at = out.writeUInt8(origins.length, out.writeUInt8(packs.length, out.writeUInt16BE(records)));
  for (const { pack, first, last } of shares.values())
    at = out.writeUInt32BE(last, out.writeUInt32BE(first, out.writeDoubleBE(pack, at)));
  for (const origin of origins) {
    writeVersion(viewOf(out), at, { counter: 0, origin });
    at += VERSION_BYTES;
  }
  for (const { counter, origin, arrival, ordinal, hasKey, records, bytes } of runs) {
    at = out.writeUInt16BE(counter % RANGE_COUNTERS, at);
    at = out.writeUInt8(packs.indexOf(packOf(arrival)), out.writeUInt8(origins.indexOf(origin), at));
    at = out.writeUInt32BE(positionOf(arrival, ordinal) + (hasKey ? KEY_BIT : 0), at);
    at = out.writeUInt16BE(bytes, out.writeUInt16BE(records, at));
  }
  return out;
}
