/**
 * Appends of a partition whose records a trim has taken, as the store in memory remembers them: who makes one again
 * learns that it was there. The lowest keys are forgotten first: as a rule they ascend with time. Those that had been made
 * again are kept apart, and for longer: a replica that was away may hold an earlier attempt.
 */
import { LIMITS } from '../limits.js';
import { findAppendClaim, mergeAppendClaims, packAppendClaims } from '../protocol/append-claims.js';
import { APPEND_NAMESPACE, compareClaims, type KeyClaim } from '../record-key.js';
import { VERSION_LOWEST } from '../version.js';

const FORGOTTEN: KeyClaim = { attempt: 0, version: VERSION_LOWEST };

export class TrimmedAppends {
  /** By key, as a text of its bytes. */
  readonly #claims = new Map<string, KeyClaim>();
  /** Of this key and those below nobody can tell any more that they were never there. */
  #forgottenTo = '';
  /** As packAppendClaims() makes them. */
  retried: Uint8Array = new Uint8Array(0);

  add(key: string, { attempt, version }: KeyClaim): void {
    if (attempt > 0) this.takeOver(packAppendClaims([{ id: idOf(key), attempt, version }]));
    if (key <= this.#forgottenTo) return;
    this.#claims.set(key, { attempt, version });
    // More than one at a time: it takes a look at all.
    if (this.#claims.size > LIMITS.trimmedAppendsMax * 1.1) this.#forgetLowest();
  }

  /** Those that had been made again, as another replica has them. */
  takeOver(retried: Uint8Array): void {
    this.retried = mergeAppendClaims(this.retried, retried);
  }

  /** Who held a key; undefined where that was nobody, or it is a key of another kind. */
  holder(key: string): KeyClaim | undefined {
    if (key.charCodeAt(0) !== APPEND_NAMESPACE) return undefined;
    const known = this.#claims.get(key) ?? (key <= this.#forgottenTo ? FORGOTTEN : undefined);
    if (this.retried.length === 0) return known;
    const retried = findAppendClaim(this.retried, idOf(key));
    return known === undefined || (retried && compareClaims(retried, known) > 0) ? retried : known;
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
      this.#forgottenTo = key;
    }
  }
}

function idOf(key: string): Uint8Array {
  return Uint8Array.from(key.slice(1), (character) => character.charCodeAt(0));
}
