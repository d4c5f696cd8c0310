import type { Health } from '@mendlog/node';
import { say } from '../terminal/standard-error.ts';

/** Says on stderr that repair is paused, and how to resume it. */
export function warnIfPaused({ isRepairPaused, nodes }: Health): void {
  if (!isRepairPaused) return;
  const paused = nodes.filter((node) => node.isRepairPaused).map(({ id }) => id);
  const lines = [
    // The node list is empty if the caller lacks the permission to see it.
    ...(nodes.length === 0 ? ['Repair is paused.'] : []),
    ...(paused.length > 0
      ? [`Repair is paused on ${paused.join(', ')}. To continue: mendlog jobs resume`]
      : []),
    ...nodes
      .flatMap(({ pausedJobs }) => pausedJobs?.first ?? [])
      .filter((job, _, all) => job === all.find(({ partitionId }) => partitionId === job.partitionId))
      .map(
        ({ jobId, partitionId }) =>
          `Repair of ${partitionId} is paused. To continue: mendlog jobs resume ${jobId}`,
      ),
  ];
  say(lines.join('\n'));
}
