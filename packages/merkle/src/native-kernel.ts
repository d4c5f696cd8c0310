/**
 * The digest kernel as a native addon: crates/napi, built by scripts/build-native.sh.
 *
 * The addon is optional. It is loaded from the build output, which `npm run pack` puts in dist/native, or else from a
 * platform package, following the layout of @napi-rs/cli:
 *
 *   native/mendlog-merkle.linux-x64-gnu.node, or the package @mendlog/merkle-linux-x64-gnu
 */

import { createRequire } from 'node:module';
import { type DigestKernel, MendlogError } from '@mendlog/core';
import { type KernelModule, kernelOf } from './kernel-module.ts';

/** The functions of the addon: those of the digest kernel, those of crates/search, and a checksum. */
const CALLS = [
  'deriveKey',
  'tags',
  'groupTags',
  'addTags',
  'sumRows',
  'foldRows',
  'diffRows',
  'merkleTree',
  'diffTrees',
  'merklePath',
  'verifyPath',
  'addToSketch',
  'subtractSketch',
  'peelSketch',
  'encodeSymbols',
  'decodeSymbols',
  'search',
  'mergePartials',
  'requiredTokens',
  'summarize',
  'decodeColumns',
  'scanColumns',
  'forgetStreams',
  'seedHashes',
  'crc32',
] as const;

type Addon = Partial<Record<(typeof CALLS)[number], unknown>>;

/** Candidate targets per platform. On Linux, the libc is determined by which addon loads. */
const TRIPLES: Readonly<Record<string, readonly string[]>> = {
  'linux-x64': ['linux-x64-gnu', 'linux-x64-musl'],
  'linux-arm64': ['linux-arm64-gnu', 'linux-arm64-musl'],
  'darwin-x64': ['darwin-x64'],
  'darwin-arm64': ['darwin-arm64'],
  'win32-x64': ['win32-x64-msvc'],
};

let loaded: DigestKernel | undefined;

/** Returns the shared native kernel. Throws a MendlogError `KERNEL_UNAVAILABLE` if no addon can be loaded. */
export function loadNativeKernel(): DigestKernel {
  loaded ??= kernelOf('native', loadAddon<KernelModule>());
  return loaded;
}

/** Returns the addon, typed as the functions that the caller uses. Throws like loadNativeKernel(). */
export function loadAddon<Functions extends Addon>(): Functions {
  const require = createRequire(import.meta.url);
  const platform = `${process.platform}-${process.arch}`;
  const causes: unknown[] = [];
  for (const triple of TRIPLES[platform] ?? []) {
    for (const id of [`../native/mendlog-merkle.${triple}.node`, `@mendlog/merkle-${triple}`]) {
      try {
        return checkedModule<Functions>(require(id));
      } catch (cause) {
        causes.push(cause);
      }
    }
  }
  throw new MendlogError(
    'KERNEL_UNAVAILABLE',
    `the native digest kernel is not built for ${platform}: with Rust on this platform, ` +
      'run `npm run pack` for a package or `npm run build:native` for `npm start` and tests; or ' +
      'unset MENDLOG_KERNEL, or omit the option kind, to use the fastest available kernel',
    { cause: new AggregateError(causes, 'no native addon could be loaded') },
  );
}

/**
 * Throws a TypeError unless the addon has every required function. An addon from an older version may lack functions.
 */
function checkedModule<Functions extends Addon>(module: Functions): Functions {
  const missing = CALLS.filter((call) => typeof module[call] !== 'function');
  if (missing.length > 0)
    throw new TypeError(`the addon lacks ${missing.join(', ')}: it was built for a different version`);
  return module;
}
