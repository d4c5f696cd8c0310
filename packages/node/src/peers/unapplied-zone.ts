import type { Membership } from '@mendlog/core/cluster';

/**
 * Returns a member's configured zone if the cluster's membership does not record it yet, and zones affect placement
 * because there are more members than replicas. Otherwise returns undefined.
 */
export function unappliedZone(
  { roster }: Membership,
  { id, zone }: { readonly id: string; readonly zone?: string | undefined },
): string | undefined {
  const isOutdated = roster.members.some((member) => member.id === id && member.zone !== zone);
  return isOutdated && roster.members.length > roster.replicationFactor ? zone : undefined;
}
