interface ReportedNode {
  readonly id: string;
  readonly status: 'UP' | 'DOWN';
  readonly withoutVote?: { readonly waitsFor: readonly string[] } | undefined;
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
