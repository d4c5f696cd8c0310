/** Finds a running local cluster, laid out like the demo's, by its base port. */
import { type Client, type ClientOptions, createClient } from '@mendlog/client';
import { codeOf, MendlogError } from '@mendlog/core';
import type { Health } from '@mendlog/node';
import { credentialsWith, needsToken } from './credentials.js';
import { restCall, useCredentials } from './rest-call.js';

const HOST = '127.0.0.1';
/** The number of consecutive ports to try: the gateway's, then the nodes'. Any of these servers can list the nodes. */
const PORTS_PROBED = 4;
const TIMEOUT_MS = 5000;

export interface RunningCluster {
  readonly url: string;
  readonly client: Client;
}

/**
 * Returns a client for the local cluster at `basePort`, which the caller must close. Rejects with UNREACHABLE,
 * UNAUTHORIZED, or UNAVAILABLE (no quorum).
 */
export async function findLocalCluster(
  basePort: number,
  { signal, secret, consistency }: Pick<ClientOptions, 'consistency' | 'secret'> & { signal: AbortSignal },
): Promise<RunningCluster> {
  const credentials = credentialsWith(secret);
  useCredentials(credentials);
  for (let port = basePort; port < basePort + PORTS_PROBED; port++) {
    const url = `http://${HOST}:${port}`;
    const health = await healthAt(url, signal);
    signal.throwIfAborted();
    if (health === undefined) continue;
    if (health.status === 'DOWN')
      throw new MendlogError('UNAVAILABLE', `the cluster at ${url} is DOWN: too few of its nodes are alive`);
    // The node list is returned only to callers with the observe permission.
    const hasNodes = health.nodes.length > 0;
    if (!hasNodes && credentials.token === undefined) throw needsToken(url);
    const nodes = hasNodes ? health.nodes.map((node) => node.url) : [url];
    return { url, client: createClient({ nodes, consistency, ...credentials }) };
  }
  throw new MendlogError(
    'UNREACHABLE',
    `no cluster found at http://${HOST}:${basePort}: start one with npm start, or specify its first port with --base-port`,
  );
}

/** Fetches a server's health report. Returns undefined if nothing responds, or if the server is not Mendlog. */
async function healthAt(url: string, signal: AbortSignal): Promise<Health | undefined> {
  const response = await restCall<Health>(`${url}/api/health`, { signal, timeoutMs: TIMEOUT_MS }).catch(
    (thrown: unknown) => {
      if (codeOf(thrown) === 'UNAUTHORIZED') throw thrown;
      return undefined;
    },
  );
  return Array.isArray(response?.nodes) ? response : undefined;
}
