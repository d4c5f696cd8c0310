/** `mendlog probe`: checks the node or gateway that runs with the same settings, for a container's health check. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { get } from 'node:http';
import { text } from 'node:stream/consumers';
import { parseArgs } from 'node:util';
import { MendlogError, messageOf } from '@mendlog/core';
import { parseListen } from '@mendlog/node/config';
import { readConfig } from '../common/config.ts';
import { ifAvailable } from '../common/file-errors.ts';

interface ServerFlags {
  readonly listen?: string | undefined;
  readonly config?: string | undefined;
}

export interface ProbeOptions extends ServerFlags {
  readonly ready?: boolean;
  readonly synced?: boolean;
}

const TIMEOUT_MS = 4000;
/** The addresses at which to call a server that listens on all. Loopback may lack either IP version. */
const LOOPBACK = new Map([
  ['0.0.0.0', ['127.0.0.1']],
  ['::', ['127.0.0.1', '::1']],
]);

export async function runProbe(options: ProbeOptions, signal: AbortSignal): Promise<number> {
  const flags = options.listen || options.config ? options : serverFlagsIn(commandOfFirstProcess());
  const [address] = [readConfig({ listen: flags.listen }, flags.config).listen ?? []].flat();
  if (address === undefined)
    throw new MendlogError('BAD_CONFIG', 'listen is not set: pass the --listen or --config of the server');
  const { host, port } = parseListen(address);
  const path = options.synced ? '/readyz?synced=true' : options.ready ? '/readyz' : '/livez';
  const within = AbortSignal.any([signal, AbortSignal.timeout(TIMEOUT_MS)]);
  let failure: string | undefined;
  for (const target of LOOPBACK.get(host) ?? [host]) {
    // Probes need no TLS, even on a server that requires it of all other requests.
    const request = get({ host: target, port, path, signal: within, agent: false });
    const [response] = await once(request, 'response').catch((error: unknown) => {
      failure ??= within.aborted ? `no response in ${TIMEOUT_MS} ms` : messageOf(error);
      return [];
    });
    if (response === undefined) continue;
    const body = (await text(response)).trim().slice(0, 200);
    if (response.statusCode !== 200)
      throw new MendlogError('UNAVAILABLE', `${address}${path} returns ${response.statusCode}: ${body}`);
    process.stdout.write('ok\n');
    return 0;
  }
  throw new MendlogError('UNREACHABLE', `cannot reach ${address}${path}: ${failure}`);
}

/** In a container, this is the server, or an init program that has the server's command among its arguments. */
function commandOfFirstProcess(): string[] {
  return ifAvailable(() => readFileSync('/proc/1/cmdline', 'utf8').split('\0')) ?? [];
}

/** Returns the flags of `mendlog serve` or `mendlog gateway` in a command line that decide where it listens. */
export function serverFlagsIn(words: readonly string[]): ServerFlags {
  const at = words.findIndex(
    (word, i) => /(^|\/)mendlog$/.test(word) && ['serve', 'gateway'].includes(words[i + 1] ?? ''),
  );
  if (at === -1) return {};
  const options = { listen: { type: 'string' }, config: { type: 'string' } } as const;
  const { listen, config } = parseArgs({ args: words.slice(at + 2), options, strict: false }).values;
  return { listen: listen?.toString(), config: config?.toString() };
}
