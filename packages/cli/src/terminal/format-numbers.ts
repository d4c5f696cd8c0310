/** Formats numbers and URLs for messages. */

const UNITS = ['bytes', 'KiB', 'MiB', 'GiB', 'TiB'] as const;

export function bytesInWords(bytes: number): string {
  let value = bytes;
  let unit = 0;
  while (value >= 1024 && unit < UNITS.length - 1) {
    value /= 1024;
    unit++;
  }
  return `${unit === 0 ? value : value.toFixed(1)} ${UNITS[unit]}`;
}

/** Formats a duration in whole seconds or minutes, rounded up. */
export function timeInWords(seconds: number): string {
  return seconds <= 59 ? `${Math.ceil(seconds)} s` : `${Math.ceil(seconds / 60)} min`;
}

/** Formats a count with its noun, as in `1 record` and `2 records`. */
export function counted(count: number, what: string): string {
  return `${count} ${what}${count === 1 ? '' : 's'}`;
}

export function percentOf(part: number, whole: number): string {
  return `${whole === 0 ? 100 : Math.min(100, Math.floor((100 * part) / whole))} %`;
}

/**
 * Returns the URL to show to users: the HTTPS one if the node has a certificate, and so serves HTTPS and HTTP on one
 * port.
 */
export const shownUrl = (url: string, isSecured: boolean): string =>
  isSecured ? url.replace(/^http:/, 'https:') : url;
