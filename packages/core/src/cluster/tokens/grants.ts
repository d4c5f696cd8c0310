/** Checks and compares the permissions of tokens. */
import {
  CLUSTER_OPERATIONS,
  type ClusterOperation,
  type Grants,
  PARTITION_OPERATIONS,
  type PartitionOperation,
} from '../../ports/stored/tokens.ts';
import { covers } from '../../record/partition-name.ts';

/** Full access, as granted by the cluster secret. */
export const ALL_GRANTS: Grants = {
  read: ['*'],
  append: ['*'],
  put: ['*'],
  delete: ['*'],
  administer: ['*'],
  observe: true,
  operate: true,
};

const PATTERN = /^(\*|[A-Za-z0-9._-]{1,200}\*?|[A-Za-z0-9._-]{1,193}@serial)$/;

export function isPartitionPattern(text: string): boolean {
  return PATTERN.test(text);
}

/** Whether a name prefix ends in a separator. One that does not also covers its neighbours, as `tenant1` does `tenant10`. */
export function endsInSeparator(prefix: string): boolean {
  return /[._-]$/.test(prefix);
}

export function allowsPartition(grants: Grants, operation: PartitionOperation, partition: string): boolean {
  return grants[operation]?.some((pattern) => covers(pattern, partition)) ?? false;
}

/** Whether the grants allow a cluster operation. `operate` implies `observe`. */
export function allowsCluster(grants: Grants, operation: ClusterOperation): boolean {
  return grants.operate === true || grants[operation] === true;
}

/** Whether any operation is allowed on the partition, which also reveals that it exists. */
export function seesPartition(grants: Grants, partition: string): boolean {
  return PARTITION_OPERATIONS.some((operation) => allowsPartition(grants, operation, partition));
}

/**
 * A list cursor that continues after `partition` and reveals no hidden name: the name itself if it is visible,
 * or else a position just before the next pattern. Undefined if no later name can be visible.
 */
export function cursorAfter(grants: Grants, partition: string): string | undefined {
  if (seesPartition(grants, partition)) return partition;
  const [stem] = PARTITION_OPERATIONS.flatMap((operation) => grants[operation] ?? [])
    .map((pattern) => pattern.replace('*', ''))
    .filter((start) => start > partition)
    .sort();
  if (stem === undefined) return undefined;
  // `~` sorts after every character of a name.
  return `${stem.slice(0, -1)}${String.fromCharCode(stem.charCodeAt(stem.length - 1) - 1)}~`;
}

/** Describes the first permission in `requested` that `given` lacks; undefined if there is none. */
export function grantBeyond(given: Grants, requested: Grants): string | undefined {
  for (const operation of PARTITION_OPERATIONS) {
    const beyond = requested[operation]?.find(
      (pattern) => !given[operation]?.some((other) => covers(other, pattern)),
    );
    if (beyond !== undefined) return `${operation} ${beyond}`;
  }
  return CLUSTER_OPERATIONS.find(
    (operation) => requested[operation] === true && !allowsCluster(given, operation),
  );
}

/** Patterns for the partitions that match `pattern` and on which the operation is allowed. */
export function patternsWithin(grants: Grants, operation: PartitionOperation, pattern: string): string[] {
  if (allowsPartition(grants, operation, pattern)) return [pattern];
  return grants[operation]?.filter((granted) => covers(pattern, granted)) ?? [];
}

/** Prepends `prefix` to every partition pattern. */
export function grantsUnder(prefix: string, grants: Grants): Grants {
  if (prefix === '') return grants;
  const under = PARTITION_OPERATIONS.flatMap((operation) => {
    const patterns = grants[operation]?.map((pattern) => prefix + pattern);
    return patterns === undefined ? [] : [[operation, patterns] as const];
  });
  return { ...grants, ...Object.fromEntries(under) };
}
