/** Describes the losses of data that await an operator. */
import type { Health } from './api.ts';
import { number, time } from './format-numbers-and-times.ts';

export type Loss = NonNullable<Health['losses']>[number];

/**
 * Returns the label to show instead of "equal" for a partition that has or may have lost data, otherwise undefined.
 * `proof` tells whether it keeps corrupt records whose loss was acknowledged.
 */
export function lossIn(
  losses: readonly Loss[],
  name: string,
  proof?: { readonly hasUnreadable?: true | undefined },
): string | undefined {
  const ranges = losses.flatMap(({ partitions }) => partitions.filter((one) => one.partitionId === name));
  if (ranges.some(({ records }) => records > 0)) return 'has lost data';
  if (ranges.length > 0 || losses.some(({ hasMorePartitions }) => hasMorePartitions))
    return 'may have lost data';
  return proof?.hasUnreadable && 'has unreadable records';
}

/** Converts the UTC times in a sentence from a node, about a loss or a job, to the viewer's time zone. */
export function withLocalTimes(text: string): string {
  return text.replace(/(\d{4}-\d\d-\d\d)(?: (\d\d:\d\d:\d\d)(?: UTC)?|T([\d:.]+)Z)/g, (_, day, spoken, iso) =>
    time(`${day}T${spoken ?? iso}Z`),
  );
}

export function describeIds({ fromId, toId }: Loss['partitions'][number]): string {
  if (fromId === null) return toId === null ? 'unknown' : `up to ${number(toId)}`;
  return toId === null ? `from ${number(fromId)}` : `${number(fromId)}–${number(toId)}`;
}
