/** Describes the losses of data that await an operator. */
import type { Responses } from './api.ts';
import { number } from './format-numbers-and-times.ts';

type Health = Responses['cluster']['health'];
export type Loss = NonNullable<Health['losses']>[number];

/** Returns the label to show instead of "equal" for a partition that has or may have lost data, otherwise undefined. */
export function lossIn(losses: readonly Loss[], name: string): string | undefined {
  const ranges = losses.flatMap(({ partitions }) => partitions.filter((one) => one.partitionId === name));
  if (ranges.some(({ records }) => records > 0)) return 'has lost data';
  const isPossible = ranges.length > 0 || losses.some(({ hasMorePartitions }) => hasMorePartitions);
  return isPossible ? 'may have lost data' : undefined;
}

export function describeIds({ fromId, toId }: Loss['partitions'][number]): string {
  if (fromId === null) return toId === null ? 'unknown' : `up to ${number(toId)}`;
  return toId === null ? `from ${number(fromId)}` : `${number(fromId)}–${number(toId)}`;
}
