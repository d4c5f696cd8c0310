/** `mendlog integration-test`: checks that a temporary cluster on free ports recovers from failures. */
import { mkdtempSync, rmSync } from 'node:fs';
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
export async function runIntegrationTest(signal: AbortSignal): Promise<number> {
  const printer = new MessagePrinter();
  printer.say('Mendlog: an integration test on a temporary cluster.');
  const steps = new Steps(printer);
  const startedMs = performance.now();
  const basePort = await unlessAborted(signal, freePort(CLUSTER_PORTS));
  const dataDir = mkdtempSync(join(tmpdir(), 'mendlog-'));
  // Use a separate working directory and no MENDLOG_ variables, so local settings cannot affect the test.
  const cluster = new ClusterProcesses({
    basePort,
    dataDir,
    cwd: dataDir,
    env: withoutSettings(process.env),
  });
  const client = createPatientClient(Object.values(cluster.nodeUrls));
  const api = new GatewayApi(cluster.gatewayUrl, signal);
  try {
    await unlessAborted(signal, playScenario({ cluster, dataDir, api, client, steps }));
    printer.say(`${steps.passed} steps, all ok, ${((performance.now() - startedMs) / 1000).toFixed(1)} s`);
    return 0;
  } catch (thrown) {
    signal.throwIfAborted();
    if (!(thrown instanceof StepFailed)) throw thrown;
    printer.say(`${steps.passed} steps ok, then ${thrown.message}`);
    return 1;
  } finally {
    await client.close();
    await cluster.stop();
    rmSync(dataDir, { recursive: true, force: true });
  }
}

function withoutSettings(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  return Object.fromEntries(Object.entries(env).filter(([name]) => !name.startsWith('MENDLOG_')));
}
