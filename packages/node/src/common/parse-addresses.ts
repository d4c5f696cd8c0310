/** Parses the addresses in settings: where to listen, origins and networks. */

import { isIP } from 'node:net';
import { MendlogError } from '@mendlog/core';

export interface ListenAddress {
  readonly host: string;
  readonly port: number;
}

/** Parses `host:port`. Throws BAD_CONFIG. */
export function parseListen(listen: string): ListenAddress {
  const match = /^(?:\[([0-9a-fA-F:]+)\]|([^:]+)):([0-9]{1,5})$/.exec(listen);
  const port = Number(match?.[3]);
  const host = match?.[1] ?? match?.[2];
  if (host === undefined || port > 65_535) {
    throw new MendlogError(
      'BAD_CONFIG',
      `cannot listen on "${listen}": an address looks like 127.0.0.1:8081`,
    );
  }
  return { host, port };
}

/** Normalizes an origin to the form that browsers send. Throws BAD_CONFIG. */
export function originOf(text: string): string {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  const isOrigin = url !== undefined && /^[a-z][a-z0-9+.-]*:\/\/[^/?#@*]+\/?$/i.test(text);
  if (!isOrigin)
    throw new MendlogError('BAD_CONFIG', `invalid origin "${text}": expected e.g. https://app.example.com`);
  // URL reports no origin for browser-specific schemes such as chrome-extension:.
  return (url.origin === 'null' ? text.replace(/\/$/, '') : url.origin).toLowerCase();
}

/** Parses an IP address or a CIDR network. */
export function parseNetwork(text: string): { address: string; prefix: number } | undefined {
  const [, address = '', prefixText] = /^([^/%]+)(?:\/(\d{1,3}))?$/.exec(text) ?? [];
  const bits = isIP(address) === 4 ? 32 : 128;
  const prefix = Number(prefixText ?? bits);
  return isIP(address) !== 0 && prefix <= bits ? { address, prefix } : undefined;
}
