import { isIP } from 'node:net';

/** Parses an IP address or a CIDR network. */
export function parseNetwork(text: string): { address: string; prefix: number } | undefined {
  const [, address = '', prefixText] = /^([^/%]+)(?:\/(\d{1,3}))?$/.exec(text) ?? [];
  const bits = isIP(address) === 4 ? 32 : 128;
  const prefix = Number(prefixText ?? bits);
  return isIP(address) !== 0 && prefix <= bits ? { address, prefix } : undefined;
}
