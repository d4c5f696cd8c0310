/** Corrupts a stopped node's files by offset, without knowing their layout. */
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Seeded } from '@mendlog/core/conformance';

const WINDOW_BYTES = 256;
/** Random bytes have about 162 distinct values in a window, and text or tables far fewer. */
const DENSE_VALUES_MIN = 140;
/** Smaller files identify the directory, and need an operator if they are corrupt. */
const FILE_BYTES_MIN = 64 * 1024;

/**
 * Flips a few bits in any data of one file, or many in what looks compressed: that holds most records and takes
 * little space. Returns what it did.
 */
export function flipBits(dataDir: string, seeded: Seeded): string {
  const files = readdirSync(dataDir, { recursive: true, encoding: 'utf8' })
    .filter((name) => !name.startsWith('set-aside'))
    .sort()
    .map((name) => [name, statSync(join(dataDir, name)).size] as const)
    .filter(([, size]) => size >= FILE_BYTES_MIN);
  if (files.length === 0) return 'no file';
  const isDense = seeded.percent(60);
  const name = isDense ? files.reduce((a, b) => (b[1] > a[1] ? b : a))[0] : seeded.weighted(files);
  const bytes = readFileSync(join(dataDir, name));
  const wanted = isDense ? seeded.between(20, 2000) : seeded.between(1, 20);
  let flipped = 0;
  for (let tries = 0; tries < 200 * wanted && flipped < wanted; tries++) {
    const start = seeded.below(bytes.length - WINDOW_BYTES);
    if (
      distinctValues(bytes.subarray(start, start + WINDOW_BYTES)) <
      (isDense && (flipped > 0 || tries < 200 * wanted - 50) ? DENSE_VALUES_MIN : 2)
    )
      continue;
    const at = start + WINDOW_BYTES / 2;
    bytes[at] = (bytes[at] as number) ^ (1 << seeded.below(8));
    flipped++;
  }
  writeFileSync(join(dataDir, name), bytes);
  return `${flipped} bits of ${name}`;
}

function distinctValues(window: Uint8Array): number {
  const seen = new Uint8Array(256);
  for (let i = 0; i < window.length; i++) seen[window[i] as number] = 1;
  return seen.reduce((sum, one) => sum + one, 0);
}
