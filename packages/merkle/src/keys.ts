/**
 * The keys of a partition, derived from the cluster secret.
 *
 *   material = length of secret (u32, little-endian) | secret | name of partition (UTF-8)
 *   key      = BLAKE3 derive_key(context, material)
 *
 * The length prefix prevents a longer secret from colliding with a shorter one plus a longer name.
 * Context strings are part of the format. Each binds a key to one use, so record hashes (tags) and tree
 * nodes never share a key. Changing what is hashed requires a new context and rebuilding all digests.
 */

import type { DigestKernel } from '@mendlog/core';

/** Context of the key for record hashes (tags). */
export const TAG_KEY_CONTEXT = 'mendlog 2026-11 record tag v1';

/** Context of the key for the nodes of the Merkle tree view. */
export const TREE_KEY_CONTEXT = 'mendlog 2026-11 merkle tree v1';

/** The 32-byte key for a partition's record hashes. Throws a `TypeError` if the secret is empty. */
export function partitionKey(kernel: DigestKernel, secret: Uint8Array, partition: string): Uint8Array {
  return kernel.deriveKey(TAG_KEY_CONTEXT, keyMaterial(secret, partition));
}

/** The 32-byte key for a partition's Merkle tree view. Throws a `TypeError` if the secret is empty. */
export function partitionTreeKey(kernel: DigestKernel, secret: Uint8Array, partition: string): Uint8Array {
  return kernel.deriveKey(TREE_KEY_CONTEXT, keyMaterial(secret, partition));
}

function keyMaterial(secret: Uint8Array, partition: string): Uint8Array {
  if (secret.length === 0) throw new TypeError('the cluster secret is empty: anyone could forge digests');
  const name = new TextEncoder().encode(partition);
  const material = new Uint8Array(4 + secret.length + name.length);
  new DataView(material.buffer).setUint32(0, secret.length, true);
  material.set(secret, 4);
  material.set(name, 4 + secret.length);
  return material;
}
