/** Finds loopback ports for nodes whose addresses must be known before they listen. */
import { randomInt } from 'node:crypto';
import { createServer } from 'node:net';
import { MendlogError } from '@mendlog/core';

/**
 * The range of ports to try. It is below the ephemeral range, where an outgoing connection could take a port at any
 * time.
 */
const FIRST = 15_000;
const LAST = 32_000;
const TRIES_MAX = 200;

/**
 * Returns the first of `count` consecutive free ports. They are not reserved, but are chosen at random, so that
 * parallel callers rarely meet. Rejects with BAD_CONFIG.
 */
export async function freePort(count = 1): Promise<number> {
  for (let i = 0; i < TRIES_MAX; i++) {
    const first = randomInt(FIRST, LAST - count);
    if ((await unusablePort(first, count)) === undefined) return first;
  }
  throw new MendlogError('BAD_CONFIG', `no ${count} consecutive free ports were found`);
}

export async function freePorts(count: number): Promise<number[]> {
  const first = await freePort(count);
  return Array.from({ length: count }, (_, i) => first + i);
}

/** Returns the first of `count` consecutive ports that cannot be bound, if any. */
export async function unusablePort(
  first: number,
  count: number,
): Promise<{ readonly port: number; readonly cause: NodeJS.ErrnoException } | undefined> {
  for (let port = first; port < first + count; port++) {
    const cause = await new Promise<Error | undefined>((resolve) => {
      const probe = createServer().once('error', resolve);
      probe.listen({ port, host: '127.0.0.1', exclusive: true }, () => probe.close(() => resolve(undefined)));
    });
    if (cause !== undefined) return { port, cause };
  }
  return undefined;
}
