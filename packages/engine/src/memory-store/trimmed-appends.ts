/**
 * The memory store's record of a partition's trimmed appends, used to deduplicate retries. The lowest keys,
 * usually the oldest, are forgotten first. Retried appends are kept separately and for longer, because a
 * replica that was down may hold an earlier attempt.
 */
import {
  APPEND_NAMESPACE,
  compareClaims,
  findAppendClaim,
  type KeyClaim,
  LIMITS,
  mergeAppendClaims,
  packAppendClaims,
  VERSION_LOWEST,
} from '@mendlog/core';

const FORGOTTEN: KeyClaim = { attempt: 0, version: VERSION_LOWEST };

export class TrimmedAppends {
  /** The claim (attempt and version) of each trimmed append, by the bytes of its key as a string. */
  readonly #claims = new Map<string, KeyClaim>();
  /** Keys up to this one may have been forgotten. */
  #forgottenTo = '';
  /** The claims of the trimmed appends that were retries, in packAppendClaims() format. */
  retried: Uint8Array = new Uint8Array(0);

  add(key: string, { attempt, version }: KeyClaim): void {
    if (attempt > 0) this.takeOver(packAppendClaims([{ id: idOf(key), attempt, version }]));
    if (key <= this.#forgottenTo) return;
    this.#claims.set(key, { attempt, version });
    // Evict in batches, because each eviction sorts all keys.
    if (this.#claims.size > LIMITS.trimmedAppendsMax * 1.1) this.#forgetLowest();
  }

  /** Merges in another replica's retried appends. */
  takeOver(retried: Uint8Array): void {
    this.retried = mergeAppendClaims(this.retried, retried);
  }

  /** The former claim on a key; undefined if it was never held or is not an append key. */
  holder(key: string): KeyClaim | undefined {
    if (key.charCodeAt(0) !== APPEND_NAMESPACE) return undefined;
    const known = this.#claims.get(key) ?? (key <= this.#forgottenTo ? FORGOTTEN : undefined);
    if (this.retried.length === 0) return known;
    const retried = findAppendClaim(this.retried, idOf(key));
    return known === undefined || (retried && compareClaims(retried, known) > 0) ? retried : known;
  }

  /** The highest key that was trimmed or may have been; empty if there is none. */
  get highest(): string {
    let highest = this.#forgottenTo;
    for (const key of this.#claims.keys()) if (key > highest) highest = key;
    return highest;
  }

  forgetTo(key: string): void {
    if (key > this.#forgottenTo) this.#forgottenTo = key;
  }

  copy(): TrimmedAppends {
    const copy = new TrimmedAppends();
    for (const [key, claim] of this.#claims) copy.#claims.set(key, claim);
    copy.#forgottenTo = this.#forgottenTo;
    copy.retried = this.retried;
    return copy;
  }

  #forgetLowest(): void {
    const keys = [...this.#claims.keys()].sort();
    for (const key of keys.slice(0, keys.length - LIMITS.trimmedAppendsMax)) {
      this.#claims.delete(key);
      this.forgetTo(key);
    }
  }
}

function idOf(key: string): Uint8Array {
  return Uint8Array.from(key.slice(1), (character) => character.charCodeAt(0));
}
