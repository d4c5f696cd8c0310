/** Generates test lines of zero to a few thousand bytes, including invalid UTF-8. */
import type { Lines } from '../local-cluster/write-tracker.ts';

export function generateLines(partitions: readonly string[], linesEach: number): Lines[] {
  return partitions.map((partition) => ({
    partition,
    lines: Array.from({ length: linesEach }, (_, i) => generateLine(partition, i)),
  }));
}

function generateLine(partition: string, i: number): Uint8Array {
  // Empty lines are valid records. All other lines are unique.
  if (i % 97 === 0) return new Uint8Array(0);
  const length = i % 89 === 0 ? 3000 : i % 160;
  return Buffer.concat([
    Buffer.from(`${partition} ${i} `),
    Buffer.alloc(length, i % 251),
    Buffer.from([0, 0xff, 0xc3, 0x28, 13]),
  ]);
}
