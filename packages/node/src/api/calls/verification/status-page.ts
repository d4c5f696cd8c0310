/** Merges the replicas' reports of when each partition was last verified and scrubbed into one page of results. */
import type { PartitionVerification, ProofStatus } from '../../../protocol/verification-messages.ts';

interface Collected {
  readonly proofs: readonly PartitionVerification[];
  readonly unreachable: string[];
  readonly replicasOf: (partition: string) => readonly string[];
}

interface Page {
  readonly order: 'name' | 'oldest';
  readonly limit: number;
  readonly cursor?: string | undefined;
}

export function statusPage(collected: Collected, { order, limit, cursor = '' }: Page): ProofStatus {
  const { unreachable, replicasOf } = collected;
  const all = merged(collected).sort((a, b) => (a.partition < b.partition ? -1 : 1));
  const rank = ({ hasUnreadable, isCurrent }: PartitionVerification) =>
    hasUnreadable ? 0 : isCurrent ? 2 : 1;
  if (order === 'oldest') all.sort((a, b) => rank(a) - rank(b) || a.verifiedAtMs - b.verifiedAtMs);
  const unreadable = all.filter(({ hasUnreadable }) => hasUnreadable).length;
  const left = all.filter(({ partition }) => partition > cursor);
  const next = order === 'name' && left.length > limit ? left[limit - 1]?.partition : undefined;
  const oldest = (time: 'verifiedAtMs' | 'scrubbedAtMs') =>
    shown(all.reduce((ms, one) => Math.min(ms, one[time]), all[0]?.[time] ?? 0));
  return {
    total: all.length,
    stale: all.filter(({ isCurrent }) => !isCurrent).length,
    neverVerified: all.filter(({ verifiedAtMs }) => verifiedAtMs === 0).length,
    neverScrubbed: all.filter(({ scrubbedAtMs }) => scrubbedAtMs === 0).length,
    ...(unreadable > 0 && { unreadable }),
    oldestVerifiedAt: oldest('verifiedAtMs'),
    oldestScrubbedAt: oldest('scrubbedAtMs'),
    partitions: left.slice(0, limit).map(({ partition, verifiedAtMs, scrubbedAtMs, ...state }) => ({
      partitionId: partition,
      replicas: [...replicasOf(partition)],
      verifiedAt: shown(verifiedAtMs),
      scrubbedAt: shown(scrubbedAtMs),
      ...state,
    })),
    ...(next !== undefined && { next }),
    ...(unreachable.length > 0 && { unreachable }),
  };
}

/**
 * Merges the replicas' reports into one per partition. It takes the latest verification time, because a verification by
 * any replica covers all of them, and the earliest scrub time, because each replica scrubs only its own copy.
 */
function merged({ proofs, unreachable, replicasOf }: Collected): PartitionVerification[] {
  const byName = new Map<string, PartitionVerification>();
  for (const one of proofs) {
    const { partition } = one;
    const other = byName.get(partition) ?? one;
    byName.set(partition, {
      partition,
      verifiedAtMs: Math.max(one.verifiedAtMs, other.verifiedAtMs),
      scrubbedAtMs: Math.min(one.scrubbedAtMs, other.scrubbedAtMs),
      isCurrent:
        one.isCurrent && other.isCurrent && !unreachable.some((node) => replicasOf(partition).includes(node)),
      ...((one.hasUnreadable || other.hasUnreadable) && { hasUnreadable: true }),
    });
  }
  return [...byName.values()];
}

function shown(timeMs: number): string | null {
  return timeMs === 0 ? null : new Date(timeMs).toISOString();
}
