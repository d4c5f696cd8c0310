// The slow reference digest kernel.

import { createOracleKernel } from '@mendlog/engine/digest-oracle';
import blake3 from 'blake3-wasm';
import type { DigestKernel } from '../../src/digest/kernel.ts';

export const oracleKernel: DigestKernel = createOracleKernel({
  deriveKey: (context, material) => blake3.deriveKey(context, material),
  keyedHash: (key, bytes) => blake3.keyedHash(Buffer.from(key), bytes),
});
