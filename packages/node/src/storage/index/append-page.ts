/**
 * A page of append keys, as ascending runs. Within a run, the number in a key's first 8 bytes and its holder's
 * counter each advance by one, and the origin and attempt stay.
 *
 *   per run: first key 16 | its version 16 | attempt u8 | it has tails u1, keys u15 | tails
 *
 * The last 8 bytes of a key are its tail. A client's consecutive keys share theirs. Otherwise, as when a node
 * has bound them to a token, the run lists the tail of each key after the first.
 */
import { APPEND_KEY_BYTES, readCounter, VERSION_BYTES } from '@mendlog/core';
import { copy16, copyBytes } from '../bytes/copy-bytes.js';
import { viewOf } from '../bytes/view-of.js';
import { CLAIM_BYTES } from './table-keys.js';

/** A place is one key, followed by its claim as table-keys.ts encodes it. */
export const PLACE_CLAIM_AT = APPEND_KEY_BYTES;
const TAIL_BYTES = 8;
const VERSION_AT = APPEND_KEY_BYTES;
const ATTEMPT_AT = VERSION_AT + VERSION_BYTES;
const COUNT_AT = ATTEMPT_AT + 1;
const RUN_BYTES = COUNT_AT + 2;
const TAILS_BIT = 0x8000;
/** Two such pages fill one LMDB page. */
const PAGE_BYTES_MAX = 1960;
/** Bounds the work of changing a page, which goes through all its keys. */
const PAGE_KEYS_MAX = 1024;

/** A page read from the table. LMDB's iterators return copies. */
export class AppendPage {
  /** Its key in the table. */
  readonly at: Buffer;
  readonly bytes: Buffer;

  constructor(at: Buffer, bytes: Buffer) {
    this.at = at;
    this.bytes = bytes;
  }

  /** The encoded claim of a key. */
  find(key: Uint8Array): Buffer | undefined {
    const { bytes } = this;
    const wanted = Buffer.from(key);
    const [high, low] = [wanted.readUInt32BE(0), wanted.readUInt32BE(4)];
    for (let at = 0; at < bytes.length; at = this.#after(at)) {
      const offset = low - bytes.readUInt32BE(at + 4);
      if (offset < 0 || offset >= this.#count(at) || bytes.readUInt32BE(at) !== high) continue;
      const place = this.#place(at, offset, Buffer.allocUnsafe(PLACE_CLAIM_AT + CLAIM_BYTES).fill(0));
      if (wanted.compare(place, 0, APPEND_KEY_BYTES) === 0) return place.subarray(PLACE_CLAIM_AT);
    }
    return undefined;
  }

  /** Yields the places of the runs whose counters are wanted. Each is overwritten by the next. */
  *places(isWanted = (_from: number, _to: number) => true): Generator<Buffer, undefined> {
    const place = Buffer.alloc(PLACE_CLAIM_AT + CLAIM_BYTES);
    for (let at = 0; at < this.bytes.length; at = this.#after(at)) {
      const [from, count] = [readCounter(viewOf(this.bytes), at + VERSION_AT), this.#count(at)];
      if (!isWanted(from, from + count - 1)) continue;
      for (let offset = 0; offset < count; offset++) yield this.#place(at, offset, place);
    }
  }

  /** The number of its keys, the highest, and the offset of its last run. */
  extent(): { keys: number; highest: Buffer; lastAt: number } {
    let [keys, lastAt] = [0, 0];
    for (let at = 0; at < this.bytes.length; at = this.#after(at))
      [keys, lastAt] = [keys + this.#count(at), at];
    const place = this.#place(lastAt, this.#count(lastAt) - 1, Buffer.allocUnsafe(COUNT_AT));
    return { keys, lastAt, highest: place.subarray(0, APPEND_KEY_BYTES) };
  }

  #count(at: number): number {
    return this.bytes.readUInt16BE(at + COUNT_AT) & ~TAILS_BIT;
  }

  #hasTails(at: number): boolean {
    return this.bytes.readUInt16BE(at + COUNT_AT) >= TAILS_BIT;
  }

  #after(at: number): number {
    return at + RUN_BYTES + (this.#hasTails(at) ? (this.#count(at) - 1) * TAIL_BYTES : 0);
  }

  #place(at: number, offset: number, out: Buffer): Buffer {
    const { bytes } = this;
    copyBytes(out, 0, { from: bytes, start: at, length: COUNT_AT });
    out.writeUInt32BE(bytes.readUInt32BE(at + 4) + offset, 4);
    out.writeUInt32BE(bytes.readUInt32BE(at + VERSION_AT + 4) + offset, VERSION_AT + 4);
    if (offset === 0 || !this.#hasTails(at)) return out;
    const tailAt = at + RUN_BYTES + (offset - 1) * TAIL_BYTES;
    copyBytes(out, TAIL_BYTES, { from: bytes, start: tailAt, length: TAIL_BYTES });
    return out;
  }
}

/** One buffer serves all writers, since each ends before the next begins. */
const page = Buffer.alloc(PAGE_BYTES_MAX);
const view = new DataView(page.buffer, page.byteOffset, page.length);

/** Joins ascending keys into runs, and those into pages. */
export class AppendPageWriter {
  /** The page is overwritten after the call. */
  readonly #onPage: (page: Buffer) => void;
  #end = 0;
  #keys = 0;
  #runAt = 0;

  constructor(onPage: (page: Buffer) => void) {
    this.#onPage = onPage;
  }

  /** Continues a page whose keys are below all that follow. */
  resume(last: AppendPage): void {
    const { keys, lastAt } = last.extent();
    [this.#end, this.#keys, this.#runAt] = [last.bytes.copy(page), keys, lastAt];
  }

  addPlace(place: Buffer): void {
    this.add(viewOf(place), 0, VERSION_AT, place[ATTEMPT_AT] as number);
  }

  /** Adds the key and the version at these offsets. */
  add(from: DataView, keyAt: number, versionAt: number, attempt: number): void {
    if (this.#keys === PAGE_KEYS_MAX) this.end();
    if (this.#keys === 0 || !this.#extend(from, keyAt, versionAt, attempt)) {
      if (this.#end + RUN_BYTES > PAGE_BYTES_MAX) this.end();
      this.#runAt = this.#end;
      copy16(view, this.#runAt, from, keyAt);
      copy16(view, this.#runAt + VERSION_AT, from, versionAt);
      view.setUint8(this.#runAt + ATTEMPT_AT, attempt);
      view.setUint16(this.#runAt + COUNT_AT, 1);
      this.#end += RUN_BYTES;
    }
    this.#keys++;
  }

  /** Adds up to `keys` more that continue the last one, with its tail. Returns how many it added. */
  advance(keys: number): number {
    const field = view.getUint16(this.#runAt + COUNT_AT);
    const added = field >= TAILS_BIT ? 0 : Math.min(keys, PAGE_KEYS_MAX - this.#keys);
    view.setUint16(this.#runAt + COUNT_AT, field + added);
    this.#keys += added;
    return added;
  }

  end(): void {
    if (this.#keys > 0) this.#onPage(page.subarray(0, this.#end));
    this.#end = 0;
    this.#keys = 0;
  }

  /** Adds the key to the last run, if it continues it. */
  #extend(from: DataView, keyAt: number, versionAt: number, attempt: number): boolean {
    const at = this.#runAt;
    const field = view.getUint16(at + COUNT_AT);
    const count = field & ~TAILS_BIT;
    const continues =
      isAhead(from, keyAt, at, count) &&
      isAhead(from, versionAt, at + VERSION_AT, count) &&
      isAhead(from, versionAt + 8, at + VERSION_AT + 8, 0) &&
      view.getUint8(at + ATTEMPT_AT) === attempt;
    if (!continues) return false;
    if (field < TAILS_BIT && isAhead(from, keyAt + 8, at + 8, 0)) {
      view.setUint16(at + COUNT_AT, count + 1);
      return true;
    }
    if ((field < TAILS_BIT && count > 1) || this.#end + TAIL_BYTES > PAGE_BYTES_MAX) return false;
    view.setUint32(this.#end, from.getUint32(keyAt + 8));
    view.setUint32(this.#end + 4, from.getUint32(keyAt + 12));
    this.#end += TAIL_BYTES;
    view.setUint16(at + COUNT_AT, TAILS_BIT | (count + 1));
    return true;
  }
}

/** Whether 8 bytes exceed those at `at` of the page by exactly this much, without a carry between halves. */
function isAhead(from: DataView, start: number, at: number, by: number): boolean {
  return (
    from.getUint32(start) === view.getUint32(at) && from.getUint32(start + 4) === view.getUint32(at + 4) + by
  );
}
