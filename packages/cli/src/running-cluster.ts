/**
 * The running cluster that a command is for. The first of these that is given names it: `--cluster`, MENDLOG_CLUSTER, the
 * `peers` of the settings, as a node's machine has them, and the ports on which `npm start` serves.
 */
import { type Client, type ClientOptions, createClient } from '@mendlog/client';
import { type ErrorCode, MendlogError, toMendlogError } from '@mendlog/core';
import type { Health } from '@mendlog/node';
import { listed } from './arguments.js';
import { readConfig } from './config.js';
import { authorizationFor, credentialsWith, needsToken } from './credentials.js';
import { restCall, showCredentials } from './rest-call.js';
import { readSecret } from './secret.js';

export interface ClusterOptions {
  readonly cluster?: readonly string[];
  readonly secretFile?: string;
  readonly config?: string;
  readonly json?: boolean;
}

export interface RunningCluster extends AsyncDisposable {
  /** Of the node or gateway that has answered first. */
  readonly url: string;
  readonly health: Health;
  readonly client: Client;
}

const VARIABLE = 'MENDLOG_CLUSTER';
/** The gateway of the demo, then its nodes. */
const LOCAL_PORTS = 4;
const HEALTH_TIMEOUT_MS = 5000;
const HINTS: Partial<Record<ErrorCode, string>> = {
  UNREACHABLE: 'start one with mendlog dev, or name its address with --cluster',
  UNAUTHORIZED: 'whoever has the cluster secret can make another with mendlog token create',
};

/** Rejects with UNREACHABLE where nobody answers. */
export async function runningCluster(
  options: ClusterOptions,
  signal: AbortSignal,
  { timeoutMs }: Pick<ClientOptions, 'timeoutMs'> = {},
): Promise<RunningCluster> {
  const { secretFile, cluster } = options;
  const config = readConfig({ secretFile }, options.config);
  // A variable that is not set, most likely: no other cluster is meant.
  if (cluster?.length === 0)
    throw new MendlogError('BAD_CONFIG', '--cluster is empty: a URL looks like http://127.0.0.1:8080');
  const given = cluster ?? listed(process.env[VARIABLE] ?? '');
  const urls =
    given.length > 0
      ? given.map(urlOf)
      : (config.peers && Object.values(config.peers)) || localUrls(config['ports.base']);
  const credentials = credentialsWith(readSecret(config.secretFile));
  const isNamed = given.length > 0;
  showCredentials({ ...credentials, isNamed });
  const { url, health } = await firstToAnswer(urls, signal);
  const { token, secret } = credentials;
  const isStranger = secret === undefined && authorizationFor(url, { token, isNamed }) === undefined;
  if (isStranger && health.nodes.length === 0)
    throw token === undefined
      ? needsToken(url)
      : new MendlogError(
          'UNAUTHORIZED',
          `the token would go to ${url} in the clear: give the secret with --secret-file, or name the address with --cluster`,
        );
  // Only what has answered: a client waits for the others.
  const client = createClient({ nodes: [url], ...(isStranger ? {} : credentials), timeoutMs });
  return { url, health, client, [Symbol.asyncDispose]: () => client.close() };
}

function localUrls(basePort: number): string[] {
  return Array.from({ length: LOCAL_PORTS }, (_, i) => `http://127.0.0.1:${basePort + i}`);
}

/** `localhost:8080` is one too. */
function urlOf(text: string): string {
  const url = /^[a-z]+:\/\//.test(text) ? text : `http://${text}`;
  if (/^https?:/.test(url) && URL.canParse(url)) return url.replace(/\/+$/, '');
  throw new MendlogError('BAD_CONFIG', `--cluster is ${text}: a URL looks like http://127.0.0.1:8080`);
}

async function firstToAnswer(
  urls: readonly string[],
  signal: AbortSignal,
): Promise<{ readonly url: string; readonly health: Health }> {
  // A question that nobody answers would keep the process.
  const found = new AbortController();
  const how = { signal: AbortSignal.any([signal, found.signal]), timeoutMs: HEALTH_TIMEOUT_MS };
  const asked = urls.map(async (url) => {
    const health = await restCall<Health>(`${url}/api/health`, how);
    return { url, health };
  });
  try {
    return await Promise.any(asked);
  } catch (thrown) {
    signal.throwIfAborted();
    const [first] = thrown instanceof AggregateError ? thrown.errors : [thrown];
    const { code, message } = toMendlogError(first);
    const hint = HINTS[code];
    throw new MendlogError(code, hint === undefined ? message : `${message}; ${hint}`, { cause: thrown });
  } finally {
    found.abort();
  }
}
