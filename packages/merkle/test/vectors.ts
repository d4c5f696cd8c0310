// Loads the test vectors of crates/merkle/vectors, and lists the available kernels that must pass them.
import { readFileSync } from 'node:fs';
import type { DigestKernel } from '@mendlog/core';
import { createOracleKernel } from '@mendlog/engine/digest-oracle';
import { nativeBuild } from '@mendlog/test-support/native-build';
import blake3 from 'blake3-wasm';
import { loadKernel } from '../src/index.ts';
import { allCases } from './all-cases.ts';
import type { Case } from './cases.ts';

export const CASES: readonly Case[] = allCases((call) =>
  readFileSync(new URL(`../../../crates/merkle/vectors/${call}.json`, import.meta.url), 'utf8'),
);

export const oracleKernel: DigestKernel = createOracleKernel({
  deriveKey: (context, material) => blake3.deriveKey(context, material),
  keyedHash: (key, bytes) => blake3.keyedHash(Buffer.from(key), bytes),
});

/** The addon exists only if it was built. */
export const KERNELS: readonly DigestKernel[] = [
  oracleKernel,
  loadKernel({ kind: 'wasm' }),
  ...(nativeBuild().files.length > 0 ? [loadKernel({ kind: 'native' })] : []),
];
