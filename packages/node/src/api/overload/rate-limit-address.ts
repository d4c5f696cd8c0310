/** Rate-limit key of an IP address. IPv6 is keyed by /64, since a host can use any address in its /64. */

const GROUPS = 8;
const NETWORK_GROUPS = 4;
/**
 * Matches the prefix with which a dual-stack socket reports an IPv4 client. It is removed, or all IPv4 clients would
 * share one /64.
 */
const MAPPED = /^::ffff:(?=\d+\.)/;

/**
 * Returns the rate-limit key of an address, which must be written as a socket reports it: in lower case, without
 * leading zeros.
 */
export function rateLimitAddress(remoteAddress = ''): string {
  const address = remoteAddress.replace(MAPPED, '');
  if (!address.includes(':')) return address;
  const [bare = '', zone] = address.split('%');
  const [head = [], tail = []] = bare.split('::').map((side) => (side === '' ? [] : side.split(':')));
  const zeros = Array.from({ length: GROUPS - head.length - tail.length }, () => '0');
  const network = [...head, ...zeros, ...tail].slice(0, NETWORK_GROUPS).join(':');
  return zone === undefined ? network : `${network}%${zone}`;
}
