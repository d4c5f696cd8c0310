/** Counts the values of a MessagePack message without decoding it. Strings and byte arrays are skipped. */

/**
 * The number of bytes that follow each of the type markers 0xc4 to 0xdf. A negative entry, -n, means that an n-byte
 * length follows, and then that many bytes.
 */
const FOLLOWING = [
  -1, -2, -4, -1, -2, -4, 4, 8, 1, 2, 4, 8, 1, 2, 4, 8, 2, 3, 5, 9, 17, -1, -2, -4, 2, 4, 2, 4,
];

export function hasMoreValuesThan(message: Uint8Array, valuesMax: number): boolean {
  if (message.length <= valuesMax) return false;
  let values = 0;
  for (let at = 0; at < message.length; at += encodedBytes(message, at))
    if (++values > valuesMax) return true;
  return false;
}

/**
 * Returns the encoded size of the value at an offset. For an array or map, this is the size of its header, because the
 * items follow as values of their own.
 */
function encodedBytes(message: Uint8Array, at: number): number {
  const marker = message[at] ?? 0;
  if (marker >= 0xa0 && marker <= 0xbf) return 1 + (marker & 0x1f);
  const following = FOLLOWING[marker - 0xc4] ?? 0;
  if (following >= 0) return 1 + following;
  let length = 0;
  for (let i = 1; i <= -following; i++) length = length * 256 + (message[at + i] ?? 0);
  const isExtension = marker >= 0xc7 && marker <= 0xc9;
  return 1 - following + Number(isExtension) + length;
}
