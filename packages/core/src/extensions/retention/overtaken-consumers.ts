/** Which consumers a deletion of a partition's oldest records would leave with a gap. */

export interface PlannedDeletion {
  readonly records: number;
  readonly deletedRecords: number;
  /** The consumer that the deletion waits for. */
  readonly waitFor?: string | undefined;
}

/** Returns those consumers, each with an upper bound on the records that it would miss. */
export function consumersOvertaken(
  consumers: readonly { readonly name: string; readonly lag?: number | undefined }[],
  { records, deletedRecords, waitFor }: PlannedDeletion,
): { name: string; missed: number }[] {
  return consumers
    .map(({ name, lag = records }) => ({ name, missed: Math.min(lag, records) - (records - deletedRecords) }))
    .filter(({ name, missed }) => missed > 0 && name !== waitFor);
}
