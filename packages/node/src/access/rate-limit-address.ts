/** What limits count as one address. A host on IPv6 has a whole /64, and could take a new address for each request. */

const GROUPS = 8;
const NETWORK_GROUPS = 4;
/** How a socket that listens on both families names a caller on IPv4. All of these lie in one /64. */
const MAPPED = /^::ffff:(?=\d+\.)/;

/** Takes an address as a socket reports it: in lower case, without leading zeros. */
export function countedAddress(remoteAddress = ''): string {
  const address = remoteAddress.replace(MAPPED, '');
  if (!address.includes(':')) return address;
  const [bare = '', zone] = address.split('%');
  const [head = [], tail = []] = bare.split('::').map((side) => (side === '' ? [] : side.split(':')));
  const zeros = Array.from({ length: GROUPS - head.length - tail.length }, () => '0');
  const network = [...head, ...zeros, ...tail].slice(0, NETWORK_GROUPS).join(':');
  return zone === undefined ? network : `${network}%${zone}`;
}
