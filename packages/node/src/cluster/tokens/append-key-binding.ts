/**
 * Keeps a token from replacing a record by reusing its append key, which every reader can see.
 *
 * A key begins with a time and ends with 8 random bytes. In a token's writes, those are replaced by a keyed hash
 * of the whole key and the value. A retry of the same append gets the same key again, but no token can choose
 * the key of another record, or give a key another value.
 */
import { APPEND_KEY_BYTES, frameAppendKeyAt, type PackedGroup, TAG_BYTES, unstampDraft } from '@mendlog/core';
import type { CommonParts } from '../../peers/common-parts.ts';

type AppendKeyBindingOptions = CommonParts<'kernel' | 'secret'>;

const KEY_CONTEXT = 'mendlog 2026-12 append key binding v1';
const BOUND_BYTES = 8;

export class AppendKeyBinding {
  readonly #options: AppendKeyBindingOptions;
  #key: Uint8Array;

  constructor(options: AppendKeyBindingOptions) {
    const { kernel, secret } = options;
    this.#options = options;
    this.#key = kernel.deriveKey(KEY_CONTEXT, secret);
  }

  /** Derives the binding key from another secret. Used by a gateway, which learns the hash secret from the nodes. */
  rekey(secret: Uint8Array): void {
    this.#key = this.#options.kernel.deriveKey(KEY_CONTEXT, secret);
  }

  /**
   * Replaces the random part of each append key with the keyed hash, in place. Malformed records are left for the
   * coordinator to reject.
   */
  bind(groups: readonly PackedGroup[]): void {
    const { kernel } = this.#options;
    const drafts = groups.reduce((sum, { ends }) => sum + ends.length, 0);
    const hashed = Buffer.allocUnsafe(groups.reduce((sum, { bytes }) => sum + bytes.length, 0));
    const hashedEnds = new Uint32Array(drafts);
    let [offset, count, hasKeys] = [0, 0, false];
    for (const { bytes, ends } of groups) {
      hashed.set(bytes, offset);
      let start = 0;
      for (const end of ends) {
        const keyAt = appendKeyIn(bytes, start, end);
        if (keyAt > 0) {
          // The floor and the attempt number differ between the attempts of one append.
          unstampDraft(hashed, offset + start);
          hashed[offset + keyAt - 1] = 0;
          hasKeys = true;
        }
        hashedEnds[count++] = offset + end;
        start = end;
      }
      offset += bytes.length;
    }
    if (!hasKeys) return;
    const tags = new Uint8Array(drafts * TAG_BYTES);
    kernel.tags(this.#key, hashed, hashedEnds, tags);
    let tagAt = 0;
    for (const { bytes, ends } of groups) {
      let start = 0;
      for (const end of ends) {
        const keyAt = appendKeyIn(bytes, start, end);
        const boundAt = keyAt + APPEND_KEY_BYTES - BOUND_BYTES;
        if (keyAt > 0) for (let i = 0; i < BOUND_BYTES; i++) bytes[boundAt + i] = tags[tagAt + i] as number;
        tagAt += TAG_BYTES;
        start = end;
      }
    }
  }
}

/** The offset of a draft's append key; 0 if it has none, or ends inside it. */
function appendKeyIn(bytes: Uint8Array, start: number, end: number): number {
  const keyAt = frameAppendKeyAt(bytes, start);
  return keyAt + APPEND_KEY_BYTES <= end ? keyAt : 0;
}
