/** Rate-limit key of an IP address. IPv6 is keyed by /64, since a host can use any address in its /64. */

const GROUPS = 8;
const NETWORK_GROUPS = 4;
/** An IPv4 client as reported by a dual-stack socket. All such addresses share one /64. */
const MAPPED = /^::ffff:(?=\d+\.)/;

/** Takes an address as a socket reports it: in lower case, without leading zeros. */
export function rateLimitAddress(remoteAddress = ''): string {
  const address = remoteAddress.replace(MAPPED, '');
  if (!address.includes(':')) return address;
  const [bare = '', zone] = address.split('%');
  const [head = [], tail = []] = bare.split('::').map((side) => (side === '' ? [] : side.split(':')));
  const zeros = Array.from({ length: GROUPS - head.length - tail.length }, () => '0');
  const network = [...head, ...zeros, ...tail].slice(0, NETWORK_GROUPS).join(':');
  return zone === undefined ? network : `${network}%${zone}`;
}
