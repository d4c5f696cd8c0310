import type { Membership } from '@mendlog/core/cluster';

/** A member's configured zone, if it would change where replicas are placed, and the roster does not have it yet. */
export function unappliedZone(
  { roster }: Membership,
  { id, zone }: { readonly id: string; readonly zone?: string | undefined },
): string | undefined {
  const isOutdated = roster.members.some((member) => member.id === id && member.zone !== zone);
  return isOutdated && roster.members.length > roster.replicationFactor ? zone : undefined;
}
