/**
 * What a node or gateway tells each caller about its cluster: in the handshake's response, and in a notice whenever it
 * changes. A node with a custom storage engine has no label, and neither has the previous release.
 */

export interface ClusterLabel {
  /**
   * The hashes of the stores that founded the cluster (core's cluster-identity.ts). Empty while the process belongs to
   * none.
   */
  readonly founders: readonly string[];
  /** The number of members. */
  readonly size: number;
  readonly epoch: number;
}

export const CLUSTER_HEADER = 'mendlog-cluster';

/** The message id under which a server sends its new label. */
export const CLUSTER_ID = -3;

/** Keeps the header short. The founders are sorted, so the members of a cluster name the same ones. */
const FOUNDERS_SENT_MAX = 16;

/** Returns a node's label. One that is in sync and knows no founders does not store them. */
export function labelOf(
  founders: readonly string[] | undefined,
  { isInSync, size, epoch }: Omit<ClusterLabel, 'founders'> & { readonly isInSync: boolean },
): ClusterLabel | undefined {
  return founders === undefined && isInSync ? undefined : { founders: founders ?? [], size, epoch };
}

export function formatLabel({ size, epoch, founders }: ClusterLabel): string {
  return [size, epoch, ...founders.slice(0, FOUNDERS_SENT_MAX)].join(' ');
}

export function parseLabel(text: unknown): ClusterLabel | undefined {
  if (typeof text !== 'string') return undefined;
  const [size, epoch, ...founders] = text.split(' ');
  return { size: Number(size), epoch: Number(epoch), founders };
}

export function isSameCluster(a: ClusterLabel, b: ClusterLabel): boolean {
  return a.founders.some((founder) => b.founders.includes(founder));
}
