// Computes the digests of a kernel's current Rust sources, so that a test can detect an outdated build.
import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';

export function sourcesOf(binding: 'wasm' | 'napi'): string {
  const script = fileURLToPath(new URL('../../../scripts/crate-sources.mjs', import.meta.url));
  return execFileSync(process.execPath, [script, binding], { encoding: 'utf8' });
}
