/**
 * A slab allocator for the entries in the overlay. They live until they are indexed, long enough to leave the
 * garbage collector's young generation. As separate buffers they would produce 18 MB of old garbage per
 * second at full load, and one or two full collections per second.
 *
 *   take() --> flushed, read from, indexed --> give() --> the slab is free when all its entries are released
 *
 * Entries are released in roughly allocation order. Reading one after its release returns another's bytes.
 */

const SLAB_BYTES = 1024 * 1024;
/** Larger entries get their own buffer. */
const SHARED_BYTES_MAX = SLAB_BYTES / 4;
/** Maximum number of idle slabs to keep. */
const FREE_MAX = 32;

interface Slab {
  readonly bytes: Buffer;
  end: number;
  /** The number of unreleased entries. */
  used: number;
}

export class EntrySlabs {
  readonly #slabs = new Map<ArrayBufferLike, Slab>();
  readonly #free: Slab[] = [];
  #current: Slab | undefined;

  /** Returns uninitialized bytes. */
  take(length: number): Buffer {
    if (length > SHARED_BYTES_MAX) return Buffer.allocUnsafeSlow(length);
    let slab = this.#current;
    if (slab === undefined || slab.end + length > SLAB_BYTES) {
      if (slab !== undefined && slab.used === 0) this.#setFree(slab);
      slab = this.#free.pop() ?? this.#newSlab();
      this.#current = slab;
    }
    const from = slab.end;
    // 8-byte aligned, like a standalone buffer.
    slab.end = (from + length + 7) & ~7;
    slab.used++;
    return slab.bytes.subarray(from, from + length);
  }

  /** Releases bytes that are no longer read. */
  give({ buffer }: Uint8Array): void {
    const slab = this.#slabs.get(buffer);
    if (slab === undefined) return;
    slab.used--;
    if (slab.used === 0 && slab !== this.#current) this.#setFree(slab);
  }

  #newSlab(): Slab {
    const bytes = Buffer.allocUnsafeSlow(SLAB_BYTES);
    const slab = { bytes, end: 0, used: 0 };
    this.#slabs.set(bytes.buffer, slab);
    return slab;
  }

  #setFree(slab: Slab): void {
    slab.end = 0;
    if (this.#free.length < FREE_MAX) this.#free.push(slab);
    else this.#slabs.delete(slab.bytes.buffer);
  }
}
