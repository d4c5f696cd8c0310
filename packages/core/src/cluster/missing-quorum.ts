interface ReportedNode {
  readonly id: string;
  readonly status: 'UP' | 'DOWN';
  readonly withoutVote?:
    | { readonly waitsFor: readonly string[]; readonly first?: readonly string[] }
    | undefined;
  readonly isRepairPaused?: boolean | undefined;
  readonly pausedJobs?: { readonly first: readonly { readonly partitionId: string }[] } | undefined;
  readonly flushes?: 'stalled' | 'slow' | undefined;
  readonly threadPool?: 'full' | 'stalled' | undefined;
}

/** Explains a health report whose status is DOWN. */
export function describeMissingQuorum(nodes: readonly ReportedNode[]): string {
  const faults = nodes.flatMap(({ id, status, withoutVote, flushes, threadPool }) => {
    if (status === 'DOWN') return `${id} is down`;
    if (flushes === 'stalled') return `the disk of ${id} is stalled`;
    if (threadPool === 'stalled') return `the thread pool of ${id} is full`;
    if (withoutVote === undefined) return [];
    const { waitsFor } = withoutVote;
    return `${id} is recovering${waitsFor.length > 0 ? ` and waits for ${waitsFor.join(' and ')}` : ''}`;
  });
  return `too few replicas are up and in sync${faults.length > 0 ? ` (${faults.join(', ')})` : ''}`;
}

/** What a node's recovery waits for. While its repair is paused, that is not the peers that are up. */
export function recoveryWaitOf(
  { withoutVote, isRepairPaused = false }: ReportedNode,
  nodes: readonly ReportedNode[],
): { readonly isPaused: boolean; readonly peers: { readonly id: string; readonly isDown: boolean }[] } {
  const { waitsFor = [], first = [] } = withoutVote ?? {};
  const held = nodes.flatMap(({ pausedJobs }) => pausedJobs?.first ?? []);
  const isPaused = isRepairPaused || held.some(({ partitionId }) => first.includes(partitionId));
  const peers = waitsFor.map((id) => ({
    id,
    isDown: nodes.some((one) => one.id === id && one.status === 'DOWN'),
  }));
  return { isPaused, peers: peers.filter(({ isDown }) => isDown || !isPaused) };
}
