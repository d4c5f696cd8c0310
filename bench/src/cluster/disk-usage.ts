import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { sum } from '../harness/statistics.ts';

/** The allocated blocks of a directory tree, like `du`. Files may disappear meanwhile. */
export function diskMegabytes(folder: string): number {
  const paths = readdirSync(folder, { recursive: true, encoding: 'utf8' });
  return (
    sum(paths.map((path) => 512 * (statSync(join(folder, path), { throwIfNoEntry: false })?.blocks ?? 0))) /
    1e6
  );
}
