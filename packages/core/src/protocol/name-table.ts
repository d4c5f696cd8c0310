/**
 * Interns the partition names in messages. A message has hundreds of names, nearly all seen before, so this
 * avoids allocating, validating and hashing a string for each.
 *
 * It is a fixed-size, direct-mapped cache: a new name evicts the one in its slot.
 */
import { checkPartitionName } from '../record/partition-name.ts';

const SLOTS = 8192;

export class NameTable {
  readonly #names = new Array<string>(SLOTS).fill('');

  /** The name in bytes `from` to `to`. Throws BAD_REQUEST if it is invalid. */
  nameAt(bytes: Uint8Array, from: number, to: number): string {
    // FNV-1a.
    let hash = 0x811c9dc5;
    for (let i = from; i < to; i++) hash = Math.imul(hash ^ (bytes[i] as number), 0x01000193);
    const slot = (hash ^ (hash >>> 15)) & (SLOTS - 1);
    const known = this.#names[slot] as string;
    if (isSame(known, bytes, from, to)) return known;
    const name = String.fromCharCode(...bytes.subarray(from, to));
    checkPartitionName(name);
    this.#names[slot] = name;
    return name;
  }
}

function isSame(name: string, bytes: Uint8Array, from: number, to: number): boolean {
  if (name.length !== to - from || name === '') return false;
  for (let i = from; i < to; i++) if (name.charCodeAt(i - from) !== bytes[i]) return false;
  return true;
}
