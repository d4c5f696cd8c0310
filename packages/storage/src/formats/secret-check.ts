import type { DigestKernel } from '@mendlog/core';

/** Derives a value that identifies a secret without revealing it. */
export function secretCheckText(kernel: DigestKernel, secret: Uint8Array): string {
  const key = kernel.deriveKey('mendlog 2026-11 secret check v1', secret);
  return Buffer.from(key.subarray(0, 16)).toString('hex');
}
