/** A command that follows a partition for a person says what it has missed, and continues. */
import type { TailOptions } from '@mendlog/client';

export const REPORTING_MISSES: Pick<TailOptions, 'onGap' | 'onLost'> = {
  onGap: ({ partition, from, to }) =>
    process.stderr.write(
      `records ${from} to ${to} of ${partition} were removed, and may not have been printed\n`,
    ),
  onLost: ({ partition, version }) =>
    process.stderr.write(`record ${version} of ${partition} is corrupt on all replicas, and was skipped\n`),
};
