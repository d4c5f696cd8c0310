/**
 * Compares append keys in place, inside frames. Clients generate them in time order, so a new key is usually
 * above all that the partition has seen, which proves without a lookup that no record holds it.
 */
import { APPEND_KEY_BYTES, FRAME_HEADER_BYTES, FRAME_VERSION_AT } from '@mendlog/core';

/** Compares the keys at these offsets bytewise. */
export function compareAppendKeys(a: Uint8Array, aAt: number, b: Uint8Array, bAt: number): number {
  for (let i = 0; i < APPEND_KEY_BYTES; i++) {
    const difference = (a[aAt + i] as number) - (b[bAt + i] as number);
    if (difference !== 0) return difference;
  }
  return 0;
}

/** Compares the key at an offset with a namespace-prefixed key string. The empty string sorts first. */
export function compareAppendKeyTo(bytes: Uint8Array, at: number, text: string): number {
  if (text === '') return 1;
  for (let i = 0; i < APPEND_KEY_BYTES; i++) {
    const difference = (bytes[at + i] as number) - text.charCodeAt(1 + i);
    if (difference !== 0) return difference;
  }
  return 0;
}

/**
 * Whether the frame at `start` continues the one at `before`, as a client's appends do: its counter and the
 * number in the first 8 bytes of its key are higher by one. Both frames must have append keys.
 */
export function continuesKeyRun(view: DataView, before: number, start: number): boolean {
  const keyAt = FRAME_HEADER_BYTES + 1;
  return (
    isAhead(view, before + keyAt, start + keyAt) &&
    isAhead(view, before + FRAME_VERSION_AT, start + FRAME_VERSION_AT) &&
    view.getUint8(before + keyAt - 1) === view.getUint8(start + keyAt - 1)
  );
}

/** Whether 16 bytes are equal, except that their second word is higher by one. Index pages form runs likewise. */
function isAhead(view: DataView, before: number, at: number): boolean {
  return (
    view.getUint32(at + 4) === view.getUint32(before + 4) + 1 &&
    view.getInt32(at) === view.getInt32(before) &&
    view.getInt32(at + 8) === view.getInt32(before + 8) &&
    view.getInt32(at + 12) === view.getInt32(before + 12)
  );
}
