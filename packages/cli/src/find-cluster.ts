/** A cluster of the demo's shape that runs already: found by its first port. */
import { type Client, type ClientOptions, createClient } from '@mendlog/client';
import { codeOf, MendlogError } from '@mendlog/core';
import type { Health } from '@mendlog/node';
import { credentialsWith, needsToken } from './credentials.js';
import { restCall, showCredentials } from './rest-call.js';

const HOST = '127.0.0.1';
/** The gateway, then the nodes: any of them knows the others. */
const PORTS_ASKED = 4;
const TIMEOUT_MS = 5000;

export interface RunningCluster {
  readonly url: string;
  readonly client: Client;
}

/** Rejects with UNREACHABLE, UNAUTHORIZED, or UNAVAILABLE where no quorum is alive; the client is the caller's to close. */
export async function findCluster(
  basePort: number,
  { signal, secret, consistency }: Pick<ClientOptions, 'consistency' | 'secret'> & { signal: AbortSignal },
): Promise<RunningCluster> {
  const credentials = credentialsWith(secret);
  showCredentials(credentials);
  for (let port = basePort; port < basePort + PORTS_ASKED; port++) {
    const url = `http://${HOST}:${port}`;
    const health = await healthAt(url, signal);
    signal.throwIfAborted();
    if (health === undefined) continue;
    if (health.status === 'DOWN')
      throw new MendlogError('UNAVAILABLE', `the cluster at ${url} is DOWN: too few of its nodes are alive`);
    // Only those who may observe the cluster are told its nodes.
    const isTold = health.nodes.length > 0;
    if (!isTold && credentials.token === undefined) throw needsToken(url);
    const nodes = isTold ? health.nodes.map((node) => node.url) : [url];
    return { url, client: createClient({ nodes, consistency, ...credentials }) };
  }
  throw new MendlogError(
    'UNREACHABLE',
    `no cluster answers at http://${HOST}:${basePort}: start one with npm start, or name its first port with --base-port`,
  );
}

/** Undefined where nobody answers, or somebody else. */
async function healthAt(url: string, signal: AbortSignal): Promise<Health | undefined> {
  const answer = await restCall<Health>(`${url}/api/health`, { signal, timeoutMs: TIMEOUT_MS }).catch(
    (thrown: unknown) => {
      if (codeOf(thrown) === 'UNAUTHORIZED') throw thrown;
      return undefined;
    },
  );
  return Array.isArray(answer?.nodes) ? answer : undefined;
}
