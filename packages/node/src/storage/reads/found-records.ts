/**
 * The records that one read looks for, in columns: what is sought and where it was found. An object per
 * record would cost more than the lookup, so the columns are reused across reads.
 *
 * `claims` holds each key's holder in wire format: state, attempt, version and tag (record hash). A sought
 * record has the state "unknown" until it is found.
 */
import {
  CLAIM_TAG_AT,
  CLAIM_VERSION_AT,
  KEY_ABSENT,
  KEY_CLAIM_BYTES,
  KEY_HELD,
  KEY_UNKNOWN,
  readCounter,
  readVersion,
  VERSION_BYTES,
  type Version,
  writeVersion,
} from '@mendlog/core';
import { copy16, copyBytes, isSame16 } from '../bytes/copy-bytes.js';
import { sortPlaces } from '../bytes/sorted-places.js';
import type { LocatedRecord } from '../log/located-record.js';
import type { LogEntry } from '../log/log-entry.js';

/** An internal key state. On the wire, the version shows that the record is trimmed. */
const KEY_TRIMMED = 0xff;

export class FoundRecords {
  readonly capacity: number;
  readonly claims: Uint8Array;
  readonly claimView: DataView;
  /** The log location and frame size of each record found. */
  readonly arrivals: Float64Array;
  readonly ordinals: Uint16Array;
  readonly lengths: Uint32Array;
  /** The entry and the position in it, if the entry is in memory. */
  readonly entries: (LogEntry | undefined)[];
  readonly places: Uint32Array;
  readonly #numbers: Float64Array;
  readonly #listed: Uint32Array;
  readonly #order: Uint32Array;
  #hasEntries = false;

  constructor(capacity: number) {
    this.capacity = capacity;
    this.claims = new Uint8Array(capacity * KEY_CLAIM_BYTES);
    this.claimView = new DataView(this.claims.buffer);
    this.arrivals = new Float64Array(capacity);
    this.ordinals = new Uint16Array(capacity);
    this.lengths = new Uint32Array(capacity);
    this.entries = new Array<LogEntry | undefined>(capacity).fill(undefined);
    this.places = new Uint32Array(capacity);
    this.#numbers = new Float64Array(capacity);
    this.#listed = new Uint32Array(capacity);
    this.#order = new Uint32Array(capacity);
  }

  isHeld(i: number): boolean {
    return this.claims[i * KEY_CLAIM_BYTES] === KEY_HELD;
  }

  /** Whether the record was found at this log location. */
  isAt(i: number, arrival: number, ordinal: number): boolean {
    return this.isHeld(i) && this.arrivals[i] === arrival && this.ordinals[i] === ordinal;
  }

  /** Whether the record is at this position of the entry that has this arrival number, with its length. */
  isIn(i: number, arrival: number, entry: LogEntry, place: number): boolean {
    return (
      this.arrivals[i] === arrival &&
      place < entry.records &&
      this.ordinals[i] === entry.ordinal(place) &&
      this.lengths[i] === entry.length(place)
    );
  }

  counter(i: number): number {
    return readCounter(this.claimView, versionAt(i));
  }

  version(i: number): Version {
    return readVersion(this.claimView, versionAt(i));
  }

  setAbsent(i: number): void {
    this.#clear(i, KEY_ABSENT);
  }

  /** Marks the sought version as a former holder that is now trimmed. */
  setTrimmed(i: number): void {
    this.claims[i * KEY_CLAIM_BYTES] = KEY_TRIMMED;
  }

  setUnknown(i: number): void {
    this.#clear(i, KEY_UNKNOWN);
  }

  /** Seeks a version, with the attempt of its record if known. */
  seek(i: number, version: Version, attempt = 0): void {
    const at = i * KEY_CLAIM_BYTES;
    this.claims[at] = KEY_UNKNOWN;
    this.claims[at + 1] = attempt;
    writeVersion(this.claimView, at + CLAIM_VERSION_AT, version);
  }

  /** Like seek(), for an encoded version. */
  seekBytes(i: number, version: Uint8Array, attempt: number): void {
    const at = i * KEY_CLAIM_BYTES;
    this.claims[at] = KEY_UNKNOWN;
    this.claims[at + 1] = attempt;
    copyBytes(this.claims, at + CLAIM_VERSION_AT, { from: version, start: 0, length: VERSION_BYTES });
  }

  /** Marks the record as found, copying its version and hash from `start`. */
  setHeld(i: number, from: DataView, start: number): void {
    const at = i * KEY_CLAIM_BYTES;
    this.claims[at] = KEY_HELD;
    copy16(this.claimView, at + CLAIM_VERSION_AT, from, start);
    copy16(this.claimView, at + CLAIM_TAG_AT, from, start + VERSION_BYTES);
  }

  set(i: number, { tag, arrival, ordinal, length, entry, place }: LocatedRecord): void {
    const at = i * KEY_CLAIM_BYTES;
    this.claims[at] = KEY_HELD;
    this.claims.set(tag, at + CLAIM_TAG_AT);
    this.arrivals[i] = arrival;
    this.ordinals[i] = ordinal;
    this.lengths[i] = length;
    this.places[i] = place ?? 0;
    if (entry === undefined) return;
    this.entries[i] = entry;
    this.#hasEntries = true;
  }

  /** Drops the references to entries after a read. */
  release(): void {
    if (this.#hasEntries) this.entries.fill(undefined);
    this.#hasEntries = false;
  }

  /** Whether the record's hash equals the one at offset `at` in `tags`. */
  hasTag(i: number, tags: DataView, at: number): boolean {
    return isSame16(this.claimView, i * KEY_CLAIM_BYTES + CLAIM_TAG_AT, tags, at);
  }

  /** Copies the first `count` claims. Records not found are zeroed, so that no stale bytes leak. */
  packed(count: number): Uint8Array {
    for (let i = 0, at = 0; i < count; i++, at += KEY_CLAIM_BYTES) {
      if (this.claims[at] === KEY_UNKNOWN) this.setUnknown(i);
      if (this.claims[at] !== KEY_TRIMMED) continue;
      this.claims[at] = KEY_HELD;
      this.claims.fill(0, at + CLAIM_TAG_AT, at + KEY_CLAIM_BYTES);
    }
    return this.claims.slice(0, count * KEY_CLAIM_BYTES);
  }

  /** The slots from `from` up to `to` that are still sought, by counter. The next sort overwrites them. */
  soughtByCounter(from: number, to: number): Uint32Array {
    let count = 0;
    for (let i = from; i < to; i++) {
      if (this.claims[i * KEY_CLAIM_BYTES] !== KEY_UNKNOWN) continue;
      this.#numbers[count] = this.counter(i);
      this.#listed[count++] = i;
    }
    const order = this.#inOrder(count);
    for (let j = 0; j < count; j++) order[j] = this.#listed[order[j] as number] as number;
    return order;
  }

  /** The positions in `listed`, in arrival order. The next sort overwrites them. */
  byArrival(listed: Uint32Array): Uint32Array {
    for (let j = 0; j < listed.length; j++) this.#numbers[j] = this.arrivals[listed[j] as number] as number;
    return this.#inOrder(listed.length);
  }

  #inOrder(count: number): Uint32Array {
    sortPlaces(this.#numbers, count, this.#order);
    return this.#order.subarray(0, count);
  }

  #clear(i: number, state: number): void {
    this.claims.fill(0, i * KEY_CLAIM_BYTES, (i + 1) * KEY_CLAIM_BYTES);
    this.claims[i * KEY_CLAIM_BYTES] = state;
  }
}

function versionAt(i: number): number {
  return i * KEY_CLAIM_BYTES + CLAIM_VERSION_AT;
}
