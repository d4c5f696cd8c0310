/**
 * Finds the address of a caller behind reverse proxies, each of which appends to `X-Forwarded-For`.
 *
 * It does not use proxy-addr, which does not know entries with a port: it would not trust such a proxy, and would take
 * each connection of a caller for another caller.
 */

import { BlockList, isIP, SocketAddress } from 'node:net';
import { MendlogError } from '@mendlog/core';
import { parseNetwork } from '../../common/parse-addresses.ts';

export class TrustedProxies {
  readonly #networks = new BlockList();
  readonly #isEmpty: boolean;

  /** Takes IP addresses and CIDR networks. Throws BAD_CONFIG. */
  constructor(networks: readonly string[] = []) {
    this.#isEmpty = networks.length === 0;
    for (const network of networks) {
      const parsed = parseNetwork(network);
      if (parsed === undefined)
        throw new MendlogError(
          'BAD_CONFIG',
          `invalid trusted proxy "${network}": expected e.g. 10.0.0.7 or 10.0.0.0/8`,
        );
      this.#networks.addSubnet(parsed.address, parsed.prefix, familyOf(parsed.address));
    }
  }

  /**
   * Returns the caller's address: the first one that is not a trusted proxy, going from the socket's address through
   * `X-Forwarded-For` from right to left. Entries further left come from the caller, and may be forged.
   */
  addressOf(
    remoteAddress: string | undefined,
    forwardedFor: string | string[] | undefined,
  ): string | undefined {
    if (this.#isEmpty || remoteAddress === undefined || forwardedFor === undefined) return remoteAddress;
    let address = remoteAddress;
    for (const hop of String(forwardedFor).split(',').slice(-HOPS_MAX).reverse()) {
      if (!this.#networks.check(address, familyOf(address))) break;
      const previous = addressIn(hop.trim());
      if (previous === undefined) break;
      address = previous;
    }
    return address;
  }
}

const HOPS_MAX = 16;

/**
 * Parses an `X-Forwarded-For` entry, to which some proxies add a port. Returns the address as a socket would report it,
 * or undefined if it is invalid.
 */
function addressIn(hop: string): string | undefined {
  const address = /^\[(.+)\](?::\d+)?$/.exec(hop)?.[1] ?? /^([\d.]+):\d+$/.exec(hop)?.[1] ?? hop;
  if (isIP(address) === 0 || address.includes('%')) return undefined;
  return new SocketAddress({ address, family: familyOf(address) }).address;
}

function familyOf(address: string): 'ipv4' | 'ipv6' {
  return address.includes(':') ? 'ipv6' : 'ipv4';
}
