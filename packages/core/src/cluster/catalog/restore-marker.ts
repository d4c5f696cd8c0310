/** The marker of a partition whose restore has not ended. It is the partition's `waitFor` option. */
import { MendlogError } from '../../errors/mendlog-error.ts';
import type { PartitionOptions } from '../../ports/stored/catalog.ts';

/** `digest` has 16 hexadecimal digits, and names the partition in the backup. */
export function restoreMarker(backupId: string, digest: string): string {
  return `restore.${backupId}.${digest}`;
}

/** Returns the ID of the backup from which a partition is being restored, or undefined if it has no marker. */
export function backupBeingRestored(options: PartitionOptions | undefined): string | undefined {
  return options?.waitFor?.match(/^restore\.(.+)\.[0-9a-f]{16}$/)?.[1];
}

/**
 * Refuses a write during a restore, because it could get the version of a record that is yet to be loaded. Senders retry
 * OVERLOADED later. They would take UNAVAILABLE for a fault of the node, and avoid that for other partitions too.
 */
export function refusalDuringRestore(partition: string, options: PartitionOptions): MendlogError | undefined {
  if (backupBeingRestored(options) === undefined) return undefined;
  return new MendlogError(
    'OVERLOADED',
    `${partition} takes no writes until its restore has ended; if that was interrupted, run it again or drop the partition`,
  );
}
