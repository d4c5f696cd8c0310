/** Formats numbers, durations and lists for the sentences of the healing history. */

export const number = (count: number): string => String(count).replace(/\B(?=(\d{3})+$)/g, ',');

export const counted = (count: number, what = 'record'): string =>
  `${number(count)} ${what}${count === 1 ? '' : 's'}`;

export function duration(ms: number): string {
  if (ms < 1000) return `${Math.max(1, Math.round(ms))} ms`;
  if (ms < 9950) return `${(ms / 1000).toFixed(1)} s`;
  if (ms < 120_000) return `${Math.round(ms / 1000)} s`;
  const minutes = Math.round(ms / 60_000);
  return minutes < 120 ? `${minutes} min` : `${Math.floor(minutes / 60)} h ${minutes % 60} min`;
}

/** Joins the distinct items as "a, b and c", or as "a, b and others" if there are more than three. */
export function listed(items: readonly string[]): string {
  const names = [...new Set(items)].sort();
  if (names.length > 3) return `${names.slice(0, 2).join(', ')} and others`;
  return names.length < 2 ? names.join('') : `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;
}
