/** `mendlog gateway`: runs a gateway until it is stopped. */
import { createGateway, tuneV8 } from '@mendlog/node';
import { gatewayOptionsOf, peersFromText } from '@mendlog/node/config';
import { readConfig } from '../common/config.ts';
import { readPreviousSecret, readSecret } from '../common/secret.ts';
import { untilStopped } from '../common/signals.ts';
import { parentSupervisor } from '../local-cluster/node-control.ts';
import { shownUrl } from '../terminal/format-numbers.ts';
import { processLog } from './log.ts';
import { promptExit } from './prompt-exit.ts';

export interface GatewayCommandOptions {
  readonly listen?: readonly string[];
  /** Unparsed --peer values, such as `node1=http://127.0.0.1:8081`. */
  readonly peer?: readonly string[];
  readonly secretFile?: string;
  readonly previousSecretFile?: string;
  readonly config?: string;
  readonly stopWithStdin?: boolean;
}

export async function runGateway(options: GatewayCommandOptions, signal: AbortSignal): Promise<void> {
  const { peer, config: file, stopWithStdin = false, ...settings } = options;
  const config = readConfig({ ...settings, peers: peer && peersFromText(peer.join(), '--peer') }, file);
  const gatewayOptions = gatewayOptionsOf(config);
  tuneV8();
  using _exit = promptExit();
  await using gateway = await createGateway({
    ...gatewayOptions,
    secret: readSecret(config.secretFile),
    previousSecret: readPreviousSecret(config.previousSecretFile),
    log: processLog('gateway', signal),
    // Process managers also open an IPC channel, but would never respond on it.
    supervisor: stopWithStdin ? parentSupervisor() : undefined,
  });
  const urls = gateway.urls.map((url) => shownUrl(url, gatewayOptions.tls !== undefined));
  process.stdout.write(`gateway listens on ${urls.join(', ')}\n`);
  await untilStopped(signal, { withStdin: stopWithStdin });
}
