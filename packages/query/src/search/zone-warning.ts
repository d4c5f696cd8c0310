/** Notices logs whose times are read in the wrong zone. */

/** The UTC offsets, in minutes, of the zones that are not a whole or half hour from UTC. */
const ODD_OFFSETS = [345, 525, 765, 825];
const OFFSET_MAX = 26 * 60;
/** Minutes by which a line may arrive late, and by which its sender's clock may be ahead. */
const DELAY_MAX = 10;
const SKEW_MAX = 2;
const STEADY_SHARE = 0.75;

/**
 * Returns a warning if a partition's timestamps differ steadily from their write times by a zone offset. `leadsMs`
 * holds that difference, timestamp minus write time, for recent records that state no zone.
 */
export function zoneWarning(partition: string, zone: string, leadsMs: readonly number[]): string | undefined {
  const leads = leadsMs.map((ms) => ms / 60_000).sort((a, b) => a - b);
  const median = leads[leads.length >> 1] ?? 0;
  const isSteady = (offset: number): boolean =>
    leads.filter((lead) => lead >= offset - DELAY_MAX && lead <= offset + SKEW_MAX).length >=
    STEADY_SHARE * leads.length;
  const offset = [30 * Math.round(median / 30), ...ODD_OFFSETS].find(isSteady) ?? 0;
  if (offset === 0 || Math.abs(offset) > OFFSET_MAX) return undefined;
  const difference = `${Math.abs(offset) / 60} h ${offset > 0 ? 'ahead of' : 'behind'}`;
  return (
    `recent times in ${partition} state no zone, and in ${zone} they are ${difference} their write times; ` +
    `if they are in another zone, set the partition's timeZone option: mendlog partitions update ${partition} --time-zone ZONE`
  );
}
