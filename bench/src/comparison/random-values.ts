/** Values that no system can compress. They repeat only after 4 MiB, which is more than a block or batch. */
import { randomBytes } from 'node:crypto';

const POOL_BYTES = 4 * 1024 ** 2;

/** Returns a function that gives the next value. */
export function randomValues(valueBytes: number): () => Buffer {
  const pool = randomBytes(POOL_BYTES);
  const values = Array.from({ length: Math.floor(POOL_BYTES / valueBytes) }, (_, i) =>
    pool.subarray(i * valueBytes, (i + 1) * valueBytes),
  );
  let taken = 0;
  return () => values[taken++ % values.length] as Buffer;
}
