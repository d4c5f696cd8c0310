import { APPEND_KEY_BYTES, frameAppendKeyAt } from '@mendlog/core';

/** What all versions of one append have in common: its append key in hex. Any other record has only its version. */
export function uidOf(frame: Uint8Array, version: string): string {
  const at = frameAppendKeyAt(frame, 0);
  return at === 0 ? version : frame.subarray(at, at + APPEND_KEY_BYTES).toHex();
}
