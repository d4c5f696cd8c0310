/** `mendlog integration-test`: checks that a temporary cluster on free ports recovers from failures. */
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePort } from '@mendlog/node/free-ports';
import { unlessAborted } from '../common/signals.ts';
import { CLUSTER_PORTS, ClusterProcesses } from '../local-cluster/cluster-processes.ts';
import { GatewayApi } from '../local-cluster/gateway-api.ts';
import { createPatientClient } from '../local-cluster/write-tracker.ts';
import { MessagePrinter } from '../terminal/message-printer.ts';
import { playScenario } from './scenario.ts';
import { StepFailed, Steps } from './steps.ts';

/** Runs the integration test, and returns exit status 0 if every step passes. */
export async function runIntegrationTest(_options: object, signal: AbortSignal): Promise<number> {
  const printer = new MessagePrinter();
  printer.say('Mendlog: an integration test on a temporary cluster.');
  const steps = new Steps(printer);
  const startedMs = performance.now();
  const basePort = await unlessAborted(signal, freePort(CLUSTER_PORTS));
  using directory = mkdtempDisposableSync(join(tmpdir(), 'mendlog-'));
  const dataDir = directory.path;
  // Use a separate working directory and no MENDLOG_ variables, so local settings cannot affect the test.
  const env = Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !name.startsWith('MENDLOG_')),
  );
  await using cluster = new ClusterProcesses({ basePort, dataDir, cwd: dataDir, env });
  await using client = createPatientClient(Object.values(cluster.nodeUrls));
  const api = new GatewayApi(cluster.gatewayUrl, signal);
  try {
    await unlessAborted(signal, playScenario({ cluster, api, client, steps }));
    printer.say(`${steps.passed} steps, all ok, ${((performance.now() - startedMs) / 1000).toFixed(1)} s`);
    return 0;
  } catch (thrown) {
    signal.throwIfAborted();
    if (!(thrown instanceof StepFailed)) throw thrown;
    printer.say(`${steps.passed} steps ok, then ${thrown.message}`);
    return 1;
  }
}
