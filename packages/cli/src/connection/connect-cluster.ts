/**
 * Connects to the cluster that a command targets. In order of precedence: `--cluster`, MENDLOG_CLUSTER,
 * `peers` in the configuration (as on a node's machine), and the ports of `npm start`.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { type Client, type ClientOptions, createClient } from '@mendlog/client';
import { poolOf } from '@mendlog/client/internal';
import { type ErrorCode, MendlogError, toMendlogError } from '@mendlog/core';
import type { Health } from '@mendlog/node';
import { readConfig } from '../common/config.ts';
import { readSecret } from '../common/secret.ts';
import { listed } from '../flags/value-parsers.ts';
import { authorizationFor, needsToken } from './credentials.ts';
import { notMendlog, restCall, useCredentials } from './rest-call.ts';
import { environmentToken } from './token-variable.ts';

export interface ClusterOptions {
  readonly cluster?: readonly string[];
  readonly secretFile?: string;
  readonly config?: string;
  readonly json?: boolean;
}

export interface RunningCluster extends AsyncDisposable {
  /** URL of the cluster's node or gateway that responded first. */
  readonly url: string;
  readonly health: Health;
  readonly client: Client;
}

type Tuning = Pick<ClientOptions, 'timeoutMs' | 'consistency'>;

const VARIABLE = 'MENDLOG_CLUSTER';
/** The number of consecutive local ports to try: that of the demo's gateway, then those of its three nodes. */
const LOCAL_PORTS = 4;
const HEALTH_TIMEOUT_MS = 5000;
/** How long to wait for other nodes after one reports the cluster as DOWN, as an isolated node does. */
const SECOND_OPINION_MS = 500;
const HINTS: Partial<Record<ErrorCode, string>> = {
  UNREACHABLE: 'start one with mendlog dev, or specify its address with --cluster',
  UNAUTHORIZED: 'with the cluster secret, you can create a new one using mendlog token create',
};
const SILENCE_HINT = 'it may be frozen or behind a firewall, so try another node with --cluster';
const DNS_HINT = 'its DNS lookup has failed, so check the name and the name server';

/** Connects to the cluster through the first address that responds. Rejects with UNREACHABLE if none does. */
export async function connectCluster(
  options: ClusterOptions,
  signal: AbortSignal,
  clientOptions: Tuning = {},
): Promise<RunningCluster> {
  return await connectTo(targetOf(options), signal, clientOptions);
}

export function targetOf(options: ClusterOptions): Target {
  const { secretFile, cluster } = options;
  const config = readConfig({ secretFile }, options.config);
  // An empty --cluster most likely comes from an unset shell variable: do not fall back to a different cluster.
  if (cluster?.length === 0)
    throw new MendlogError('BAD_CONFIG', '--cluster is empty: expected a URL such as http://127.0.0.1:8080');
  const given = cluster ?? listed(process.env[VARIABLE] ?? '');
  const urls =
    given.length > 0
      ? given.map(urlOf)
      : (config.peers && Object.values(config.peers)) || localUrls(config['ports.base']);
  return {
    urls,
    isNamed: given.length > 0,
    isGuessed: given.length === 0 && config.peers === undefined,
    secretFile: config.secretFile,
    token: tokenOf(options),
  };
}

/** MENDLOG_TOKEN grants less than the secret, so it takes precedence unless the user gave `--secret-file`. */
export function tokenOf({ secretFile }: ClusterOptions): string | undefined {
  return secretFile === undefined ? environmentToken() : undefined;
}

interface Target {
  readonly urls: readonly string[];
  /** The user gave the addresses. */
  readonly isNamed: boolean;
  /** The addresses are default ports, which may belong to different clusters. */
  readonly isGuessed?: boolean;
  readonly secretFile: string | undefined;
  readonly token: string | undefined;
}

/** Like connectCluster(), for addresses that are already chosen. */
export async function connectTo(
  { urls, isNamed, isGuessed, secretFile, token }: Target,
  signal: AbortSignal,
  clientOptions: Tuning,
): Promise<RunningCluster> {
  const secret = readSecret(secretFile);
  const credentials = token === undefined ? { secret } : { token, secret };
  useCredentials({ ...credentials, isNamed });
  const { url, health } = await firstToRespond(urls, signal);
  const isAnonymous = secret === undefined && authorizationFor(url, { token, isNamed }) === undefined;
  if (isAnonymous && health.nodes.length === 0)
    throw token === undefined
      ? needsToken(url)
      : new MendlogError(
          'UNAUTHORIZED',
          `refusing to send the token to ${url} without TLS: pass the secret with --secret-file, or the address with --cluster`,
        );
  const nodes = [...new Set([url, ...(isGuessed ? [] : urls)])];
  await using onFailure = new AsyncDisposableStack();
  const client = onFailure.use(
    createClient({ nodes, ...(isAnonymous ? {} : credentials), ...clientOptions }),
  );
  // The first to respond may be a node of another cluster, which has taken over a member's address.
  const ownUrl = nodes.length > 1 ? await poolOf(client).ownUrlFor(url) : url;
  const own = ownUrl === url ? { url, health } : await firstToRespond([ownUrl], signal);
  onFailure.move();
  return { ...own, client, [Symbol.asyncDispose]: () => client.close() };
}

export function localUrls(basePort: number): string[] {
  return Array.from({ length: LOCAL_PORTS }, (_, i) => `http://127.0.0.1:${basePort + i}`);
}

/** Normalizes a `--cluster` value to a URL. Also accepts an address without a scheme, such as `localhost:8080`. */
function urlOf(text: string): string {
  const url = /^[a-z]+:\/\//.test(text) ? text : `http://${text}`;
  if (/^https?:/.test(url) && URL.canParse(url)) return url.replace(/\/+$/, '');
  throw new MendlogError('BAD_CONFIG', `--cluster is ${text}: expected a URL such as http://127.0.0.1:8080`);
}

async function firstToRespond(
  urls: readonly string[],
  signal: AbortSignal,
): Promise<{ readonly url: string; readonly health: Health }> {
  // Abort the remaining requests, which would keep the process alive.
  const found = new AbortController();
  const how = { signal: AbortSignal.any([signal, found.signal]), timeoutMs: HEALTH_TIMEOUT_MS };
  const requests = urls.map(async (url) => {
    const health = await restCall<Health>(`${url}/api/health`, how);
    if (!Array.isArray(health.nodes)) throw notMendlog(url);
    if (health.status === 'DOWN' && urls.length > 1)
      await delay(SECOND_OPINION_MS, undefined, { signal: how.signal });
    return { url, health };
  });
  try {
    return await Promise.any(requests);
  } catch (thrown) {
    signal.throwIfAborted();
    const [first] = thrown instanceof AggregateError ? thrown.errors : [thrown];
    const { code, message, details } = toMendlogError(first);
    const usualHint = message.includes('getaddrinfo') ? DNS_HINT : HINTS[code];
    const hint = details.timedOut === true ? SILENCE_HINT : usualHint;
    throw new MendlogError(code, hint === undefined ? message : `${message}; ${hint}`, { cause: thrown });
  } finally {
    found.abort();
  }
}
