/**
 * Parses and validates peer lists. Each node needs a unique ID and address. An incomplete or duplicate entry
 * rejects the whole list, and the error names the setting it came from.
 */

import { MendlogError } from '@mendlog/core';
import { isObject } from './is-object.ts';

const NODE_ID = /^[A-Za-z0-9._-]{1,100}$/;
const EXAMPLE = 'http://127.0.0.1:8081';

/** Throws BAD_CONFIG unless `id` is a valid node ID. `what` names the setting in the error. */
export function checkNodeId(id: unknown, what: string): void {
  if (typeof id === 'string' && NODE_ID.test(id)) return;
  throw new MendlogError('BAD_CONFIG', `${what} is "${id}": expected 1 to 100 of A-Z a-z 0-9 . _ -`);
}

/** Parses `node1=http://127.0.0.1:8081, node2=...`; spaces are optional. Throws BAD_CONFIG. */
export function peersFromText(text: string, where: string): Record<string, string> {
  const urls = new Map<string, string>();
  for (const part of text.split(',')) {
    const [, id = '', url = ''] = /^\s*([^\s=]+)\s*=\s*(\S+)\s*$/.exec(part) ?? [];
    if (!NODE_ID.test(id) || !isUrl(url))
      throw new MendlogError(
        'BAD_CONFIG',
        `${where} has ${JSON.stringify(part)}: a peer looks like node1=${EXAMPLE}`,
      );
    const before = urls.get(id);
    if (before !== undefined)
      throw new MendlogError('BAD_CONFIG', `${where} has ${id} twice: as ${before} and as ${url}`);
    urls.set(id, url);
  }
  return Object.fromEntries(urls);
}

/** Validates an object that maps node IDs to URLs. Throws BAD_CONFIG. */
export function checkPeers(peers: unknown, where: string): void {
  if (!isObject(peers) || peers instanceof Map)
    throw new MendlogError(
      'BAD_CONFIG',
      `${where} must be an object that maps node IDs to URLs, such as { node1: '${EXAMPLE}' }`,
    );
  const idOf = new Map<string, string>();
  for (const [id, url] of Object.entries(peers)) {
    checkNodeId(id, `a node id in ${where}`);
    if (!isUrl(url))
      throw new MendlogError(
        'BAD_CONFIG',
        `the URL of ${id} in ${where} is ${url}: expected a URL such as ${EXAMPLE}`,
      );
    const address = addressOf(new URL(url));
    const other = idOf.get(address);
    if (other !== undefined)
      throw new MendlogError(
        'BAD_CONFIG',
        `${where} has the same address for ${other} and ${id}: ${address}`,
      );
    idOf.set(address, id);
  }
}

/** The normalized `host:port`, so that two URLs for the same endpoint compare equal. */
export function addressOf({ protocol, hostname, port }: URL): string {
  const host = hostname === 'localhost' ? '127.0.0.1' : hostname;
  return `${host}:${port || (protocol === 'https:' ? 443 : 80)}`;
}

function isUrl(url: unknown): url is string {
  return typeof url === 'string' && /^https?:\/\//.test(url) && URL.canParse(url);
}
