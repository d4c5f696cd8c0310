/**
 * Locates the WebAssembly module. In a bundle that lacks it, this throws on import and names the remedy,
 * before a native dependency fails with a message of its own. Bundles that use only the client omit this file.
 */
import { existsSync } from 'node:fs';
import { MendlogError } from '@mendlog/core';

export const BUNDLE_REMEDY =
  "leave the package external (esbuild: --external:mendlog; Next.js: serverExternalPackages: ['mendlog'])";

export const WASM_FILE: URL = locate();

function locate(): URL {
  // A CommonJS bundle has no import.meta.url.
  const file = import.meta.url ? new URL('../wasm/kernel_simd.wasm', import.meta.url) : undefined;
  if (file !== undefined && (/\/wasm-file\.[jt]s$/.test(import.meta.url) || existsSync(file))) return file;
  throw new MendlogError('KERNEL_UNAVAILABLE', `a Mendlog node cannot run from a bundle; ${BUNDLE_REMEDY}`);
}
