/**
 * Makes a scan of a whole partition yield each key exactly once. An overwrite moves a key to the end of the log, so a
 * forward scan would meet it again, and a reverse scan would miss it.
 */
import { MendlogError, toMendlogError } from '../errors/mendlog-error.ts';

/** The most memory that one scan, listing or export uses for keys. */
export const HELD_KEYS_BYTES_MAX = 64 * 1024 * 1024;

/** Estimates the memory that a key takes in a set or map. */
export function heldBytesOf(key: string): number {
  return key.length + 64;
}

/** Remembers keys while they fit in memory, and only a checksum of the others. */
export class YieldedKeys {
  readonly #keys = new Set<string>();
  #bytes = 0;
  /** The sum of the hashes of the keys that were added while the memory was full. */
  checksum = 0;

  get isFull(): boolean {
    return this.#bytes >= HELD_KEYS_BYTES_MAX;
  }

  has(key: string | undefined): boolean {
    return key !== undefined && this.#keys.has(key);
  }

  /** Adds a record's key, if it has one. Returns false if the key is remembered already. */
  add(key: string | undefined): boolean {
    if (key === undefined) return true;
    if (this.#keys.has(key)) return false;
    if (this.isFull) this.checksum = (this.checksum + hashOf(key)) % 2 ** 52;
    else {
      this.#keys.add(key);
      this.#bytes += heldBytesOf(key);
    }
    return true;
  }
}

interface WholeScan<Item> {
  readonly isReverse: boolean;
  readonly keyOf: (item: Item) => string | undefined;
  /** Lists all live keys with their records. */
  readonly listKeys: () => AsyncIterable<readonly Item[]>;
}

/**
 * Yields the pages without a key's later records. A reverse scan ends with the keys that it has missed. If the keys
 * exceed the memory, it compares them with a listing at the end, and throws CONFLICT if they differ.
 */
export async function* eachKeyOnce<Item>(
  pages: AsyncIterable<readonly Item[]>,
  { isReverse, keyOf, listKeys }: WholeScan<Item>,
): AsyncGenerator<Item[], void, undefined> {
  const yielded = new YieldedKeys();
  let count = 0;
  for await (const page of pages) {
    count++;
    // @mutation scan-repeats-key
    yield page.filter((item) => yielded.add(keyOf(item)));
  }
  // A single page misses no key.
  // @mutation reverse-scan-misses-key
  if (!yielded.isFull && (!isReverse || count === 1)) return;
  const { checksum } = yielded;
  yielded.checksum = 0;
  try {
    for await (const page of listKeys())
      if (yielded.isFull) for (const item of page) yielded.add(keyOf(item));
      else yield page.filter((item) => !yielded.has(keyOf(item)));
  } catch (thrown) {
    // A custom storage engine may be unable to list keys.
    if (toMendlogError(thrown).code === 'BAD_REQUEST') return;
    throw thrown;
  }
  if (yielded.checksum !== checksum)
    throw new MendlogError(
      'CONFLICT',
      'keys were written during a scan of over 64 MiB of keys, so it may have missed or repeated some: list them with entries(), or scan the log with from: 1',
    );
}

/** FNV-1a. */
function hashOf(key: string): number {
  let hash = 0x811c9dc5;
  for (let i = 0; i < key.length; i++) hash = Math.imul(hash ^ key.charCodeAt(i), 0x01000193);
  return hash >>> 0;
}
