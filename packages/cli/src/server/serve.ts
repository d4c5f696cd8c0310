/** `mendlog serve`: runs one node until it is stopped. */

import { createNode, tuneV8 } from '@mendlog/node';
import { nodeOptionsOf, peersFromText } from '@mendlog/node/config';
import { needsMigration } from '@mendlog/storage';
import { readConfig } from '../common/config.ts';
import { readPreviousSecret, readSecret } from '../common/secret.ts';
import { untilStopped } from '../common/signals.ts';
import { shownUrl } from '../terminal/format-numbers.ts';
import { processLog } from './log.ts';
import { promptExit } from './prompt-exit.ts';
import type { GatewayCommandOptions } from './run-gateway.ts';

export interface ServeOptions extends Omit<GatewayCommandOptions, 'listen'> {
  readonly id?: string;
  readonly data?: string;
  readonly listen?: string;
  readonly advertise?: string;
  readonly zone?: string;
  readonly join?: readonly string[];
  readonly recover?: boolean;
}

export async function runServe(options: ServeOptions, signal: AbortSignal): Promise<void> {
  const { data: dataDir, peer, config: file, recover, stopWithStdin = false, ...settings } = options;
  const peers = peer && peersFromText(peer.join(), '--peer');
  const config = readConfig({ ...settings, dataDir, peers }, file);
  const nodeOptions = nodeOptionsOf(config);
  tuneV8();
  if (signal.aborted) return;
  // Exit at once on a signal during a start that may take minutes. The next start resumes a store migration.
  let mayBeWaiting = (nodeOptions.startup?.waitMs ?? 0) > 0;
  signal.addEventListener('abort', () => {
    if (mayBeWaiting || needsMigration(nodeOptions.dataDir ?? '')) process.exit(0);
  });
  using _exit = promptExit();
  await using node = await createNode({
    ...nodeOptions,
    recover,
    secret: readSecret(config.secretFile),
    previousSecret: readPreviousSecret(config.previousSecretFile),
    log: processLog(nodeOptions.id, signal),
  });
  mayBeWaiting = false;
  process.stdout.write(`${node.id} listens on ${shownUrl(node.url, nodeOptions.tls !== undefined)}\n`);
  await untilStopped(signal, { withStdin: stopWithStdin });
}
