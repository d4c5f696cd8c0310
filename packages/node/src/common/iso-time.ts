/**
 * Formats Unix nanoseconds as ISO 8601 with 3, 6 or 9 decimals. Returns undefined for 0 and invalid input. It does not
 * use Temporal, which some builds of Node.js lack, such as that of conda-forge.
 */
export function isoTimeOf(nanoseconds: unknown): string | undefined {
  const digits = String(nanoseconds);
  if (!/^[1-9]\d{0,19}$/.test(digits)) return undefined;
  const belowMs = digits
    .padStart(6, '0')
    .slice(-6)
    .replace(/(?:000)+$/, '');
  return `${new Date(Number(digits.slice(0, -6))).toISOString().slice(0, -1)}${belowMs}Z`;
}
