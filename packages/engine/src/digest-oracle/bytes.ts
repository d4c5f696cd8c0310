/** Helpers with which the oracle splits and validates packed buffers. */

export function bytesView(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

export function readU64(bytes: Uint8Array, at: number): bigint {
  return bytesView(bytes).getBigUint64(at, true);
}

/** Splits `bytes` into views of `unit` bytes each. */
export function unitsOf(bytes: Uint8Array, unit: number): Uint8Array[] {
  return Array.from({ length: bytes.length / unit }, (_, i) => bytes.subarray(i * unit, (i + 1) * unit));
}

export function checkLength(buffer: string, actual: number, expected: number): void {
  if (actual !== expected) throw new TypeError(`${buffer} has length ${actual}: expected ${expected}`);
}

export function checkPacked(buffer: string, actual: number, unit: number): void {
  if (actual % unit !== 0)
    throw new TypeError(`${buffer} has length ${actual}: expected a multiple of ${unit}`);
}

export function checkSign(sign: number): void {
  if (sign !== 1 && sign !== -1) throw new TypeError(`sign is ${String(sign)}: expected 1 or -1`);
}
