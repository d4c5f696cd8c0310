/** Corrupts a stopped node's files by offset, without knowing their layout. */
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Seeded } from '@mendlog/engine/conformance';

const WINDOW_BYTES = 256;
/**
 * The number of distinct byte values from which a window looks compressed. Random bytes have about 162, and text or
 * tables far fewer.
 */
const DENSE_VALUES_MIN = 140;
/**
 * The size of the smallest file to corrupt. Smaller ones identify the data directory, and only an operator can fix
 * them.
 */
const FILE_BYTES_MIN = 16 * 1024;

/**
 * Flips bits in one file: either a few anywhere in its data, or many in the parts that look compressed, which hold most
 * records but take little space. Returns a description of what it did.
 */
export function flipBits(dataDir: string, seeded: Seeded): string {
  const files = readdirSync(dataDir, { recursive: true, encoding: 'utf8' })
    .filter((name) => !name.startsWith('set-aside') && statSync(join(dataDir, name)).size >= FILE_BYTES_MIN)
    .sort();
  for (const isDense of seeded.percent(60) ? [true, false] : [false]) {
    const targets = files
      .map((name) => ({ name, windows: windowsOf(join(dataDir, name), isDense ? DENSE_VALUES_MIN : 2) }))
      .filter(({ windows }) => windows.length > 0);
    if (targets.length === 0) continue;
    const { name, windows } = seeded.weighted(targets.map((one) => [one, one.windows.length] as const));
    const bytes = readFileSync(join(dataDir, name));
    const flips = isDense ? seeded.between(20, 2000) : seeded.between(1, 20);
    for (let i = 0; i < flips; i++) {
      const at = seeded.of(windows) + seeded.below(WINDOW_BYTES);
      bytes[at] = (bytes[at] as number) ^ (1 << seeded.below(8));
    }
    writeFileSync(join(dataDir, name), bytes);
    return `${flips} bits of ${name}`;
  }
  return 'no file';
}

/**
 * Returns the offsets of a file's windows that have at least `valuesMin` distinct byte values. Preallocated space,
 * which is all zeros, never qualifies.
 */
function windowsOf(path: string, valuesMin: number): number[] {
  const bytes = readFileSync(path);
  const starts: number[] = [];
  for (let start = 0; start + WINDOW_BYTES <= bytes.length; start += WINDOW_BYTES)
    if (distinctValues(bytes.subarray(start, start + WINDOW_BYTES)) >= valuesMin) starts.push(start);
  return starts;
}

function distinctValues(window: Uint8Array): number {
  const seen = new Uint8Array(256);
  for (let i = 0; i < window.length; i++) seen[window[i] as number] = 1;
  return seen.reduce((sum, one) => sum + one, 0);
}
